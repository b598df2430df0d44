package io.takhin.common.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The components of a record, used by codec, schemas and references.
 *
 * @param constructor its canonical constructor
 */
public record RecordShape(Class<?> type, Constructor<?> constructor, List<Component> components) {

    private static final ClassValue<RecordShape> SHAPES = new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
            return inspect(type);
        }
    };

    /**
     * A component. Details needed only for schemas and absent values are looked up lazily to keep a client's start
     * short.
     */
    public static final class Component {

        private final RecordComponent declaration;
        private final String name;
        private final Method accessor;
        private final Type type;
        private @Nullable Boolean nullable;

        private Component(RecordComponent declaration) {
            this.declaration = declaration;
            this.name = jsonName(declaration);
            this.accessor = declaration.getAccessor();
            this.type = declaration.getGenericType();
            accessor.setAccessible(true);
        }

        /** The component's name in JSON. */
        public String name() {
            return name;
        }

        /** The component's type, with its type arguments. */
        public Type type() {
            return type;
        }

        /** Whether it may be absent. Thread-safe. */
        public boolean nullable() {
            var known = nullable;
            if (known == null) {
                known = declaration.getAnnotatedType().isAnnotationPresent(Nullable.class);
                nullable = known; // concurrent threads compute the same value
            }
            return known;
        }

        /** The component's documentation, which may be empty. */
        public String doc() {
            return RecordShape.doc(declaration);
        }

        /** The feature level that introduced the component, see {@link Since}; 0 for the first. */
        public int level() {
            return RecordLevel.declared(declaration);
        }

        /** The component's value in a record. */
        public @Nullable Object of(Object record) {
            try {
                return accessor.invoke(record);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            } catch (InvocationTargetException e) {
                throw unwrapped(e);
            }
        }
    }

    /** Returns the components of a record class. */
    public static RecordShape of(Class<?> type) {
        return SHAPES.get(type);
    }

    /** The value of a record's component with this name; null if the record has no such component. */
    public static @Nullable Object member(Record record, String name) {
        for (var component : of(record.getClass()).components()) {
            if (component.name().equals(name)) {
                return component.of(record);
            }
        }
        return null;
    }

    /** The documentation of a type or component, may be empty. */
    public static String doc(AnnotatedElement element) {
        var doc = element.getAnnotation(Doc.class);
        return doc == null ? "" : doc.value();
    }

    /** The JSON form of an enum constant: lower case, with dashes. */
    public static String enumName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The JSON forms of all constants of an enum, in their order. */
    public static List<String> enumNames(Class<?> type) {
        var names = new ArrayList<String>();
        for (var constant : type.getEnumConstants()) {
            names.add(enumName((Enum<?>) constant));
        }
        return List.copyOf(names);
    }

    /** The constant of an enum that has this JSON form. */
    public static <E> Optional<E> enumConstant(Class<E> type, String name) {
        for (var constant : type.getEnumConstants()) {
            if (enumName((Enum<?>) constant).equals(name)) {
                return Optional.of(constant);
            }
        }
        return Optional.empty();
    }

    /**
     * The value of "type" in JSON for a record of a sealed interface: its simple name starting with a lower-case
     * letter.
     */
    public static String typeName(Class<?> member) {
        var name = member.getSimpleName();
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    private static String jsonName(RecordComponent component) {
        var name = JsonName.Enabled.class.isAssignableFrom(component.getDeclaringRecord())
                ? component.getAnnotation(JsonName.class)
                : null;
        return name == null ? component.getName() : name.value();
    }

    /** The sealed interface whose records have a "type" member in JSON, or null for other records. */
    static @Nullable Class<?> sealedParent(Class<?> record) {
        for (var parent : record.getInterfaces()) {
            if (parent.isSealed()) {
                return parent;
            }
        }
        return null;
    }

    /** Calls the canonical constructor. */
    public Object create(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (InstantiationException | IllegalAccessException e) {
            throw new IllegalStateException(e);
        } catch (InvocationTargetException e) {
            throw unwrapped(e);
        }
    }

    private static RuntimeException unwrapped(InvocationTargetException e) {
        if (e.getCause() instanceof RuntimeException cause) {
            return cause;
        }
        throw new IllegalStateException(e.getCause());
    }

    private static RecordShape inspect(Class<?> type) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type + " is not a record");
        }
        var parameters = new ArrayList<Class<?>>();
        var components = new ArrayList<Component>();
        for (RecordComponent component : type.getRecordComponents()) {
            parameters.add(component.getType());
            components.add(new Component(component));
        }
        try {
            var constructor = type.getDeclaredConstructor(parameters.toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new RecordShape(type, constructor, List.copyOf(components));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }
}
