package io.takhin.daemon.admin;

import io.takhin.common.model.OffsetSpec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A valid request of any type, as a dry run where there is one. All names in it are the same. */
public final class SampleRequests {

    private final String name;
    private final boolean emptyLists;

    /** Creates requests with this name, and with lists that have one element or none. */
    public SampleRequests(String name, boolean emptyLists) {
        this.name = name;
        this.emptyLists = emptyLists;
    }

    /** A request. */
    public <Q extends Record> Q of(Class<Q> type) {
        return type.cast(record(type));
    }

    private Object value(Type type) {
        return switch (type) {
            case ParameterizedType generic
            when generic.getRawType() == List.class ->
                emptyLists ? List.of() : List.of(value(generic.getActualTypeArguments()[0]));
            case ParameterizedType _ -> Map.of();
            case Class<?> of when of == String.class -> name;
            case Class<?> of when of == byte[].class -> new byte[1];
            case Class<?> of when of == boolean.class || of == Boolean.class -> false;
            case Class<?> of when of == int.class || of == Integer.class -> 1;
            case Class<?> of when of == long.class || of == Long.class -> 1L;
            case Class<?> of when of == double.class || of == Double.class -> 1d;
            case Class<?> of when of == OffsetSpec.class -> OffsetSpec.parse("start");
            case Class<?> of when of.isEnum() -> of.getEnumConstants()[0];
            case Class<?> of when of.isRecord() -> record(of);
            default -> throw new AssertionError("no sample of " + type);
        };
    }

    private Object record(Class<?> type) {
        var components = type.getRecordComponents();
        try {
            var constructor = type.getDeclaredConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new));
            constructor.setAccessible(true);
            return constructor.newInstance(Arrays.stream(components)
                    .map(each -> each.getName().equals("dryRun") ? (Object) true : value(each.getGenericType()))
                    .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type.toString(), e);
        }
    }
}
