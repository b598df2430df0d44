package io.takhin.cli.names;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import io.takhin.cli.names.PublicName.Role;
import io.takhin.common.json.RecordShape;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Lists the public API of a Java source file. The file is only parsed, so its libraries need not be available. */
final class JavaNames {

    private final List<PublicName> all = new ArrayList<>();

    private JavaNames() {}

    /** The public classes with their supertypes, and their public constructors, methods and fields. */
    static List<PublicName> of(String source) throws IOException {
        var file = SimpleJavaFileObject.forSource(URI.create("string:///Source.java"), source);
        var task = (JavacTask) ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, List.of(file));
        var names = new JavaNames();
        for (var unit : task.parse()) {
            unit.getTypeDecls().forEach(type -> names.add(unit.getPackageName().toString(), type, false));
        }
        return names.all;
    }

    /** Members of interfaces are public without a modifier, which {@code implied} says. */
    private void add(String owner, Tree tree, boolean implied) {
        switch (tree) {
            case ClassTree type when isPublic(type.getModifiers(), implied) -> type(owner, type);
            case MethodTree method when isPublic(method.getModifiers(), implied) -> method(owner, method);
            case VariableTree field
            when isPublic(field.getModifiers(), implied) ->
                add(owner + "." + field.getName(), modifiers(field.getModifiers()) + field.getType());
            default -> {}
        }
    }

    private void type(String owner, ClassTree type) {
        var name = owner + "." + type.getSimpleName();
        add(name, modifiers(type.getModifiers()) + RecordShape.enumName(type.getKind()));
        Stream.concat(Stream.ofNullable(type.getExtendsClause()), type.getImplementsClause().stream())
                .forEach(parent -> add(name + " is " + parent, ""));
        type.getMembers().forEach(member -> add(name, member, type.getKind() == Tree.Kind.INTERFACE));
    }

    private void method(String owner, MethodTree method) {
        var parameters = method.getParameters().stream()
                .map(parameter -> parameter.getType().toString())
                .collect(Collectors.joining(", ", "(", ")"));
        boolean isConstructor = method.getReturnType() == null;
        add(
                owner + "." + (isConstructor ? "new" : method.getName()) + parameters,
                modifiers(method.getModifiers())
                        + (isConstructor ? "constructor" : method.getReturnType())
                        + (method.getThrows().isEmpty() ? "" : " throws " + method.getThrows()));
    }

    private void add(String name, String type) {
        all.add(PublicName.optional(name, Role.INPUT, type));
    }

    private static boolean isPublic(ModifiersTree modifiers, boolean implied) {
        return modifiers.getFlags().contains(Modifier.PUBLIC)
                || (implied && !modifiers.getFlags().contains(Modifier.PRIVATE));
    }

    /** The modifiers that matter to callers, each followed by a space. */
    private static String modifiers(ModifiersTree modifiers) {
        return Stream.of(Modifier.ABSTRACT, Modifier.STATIC, Modifier.FINAL)
                .filter(modifiers.getFlags()::contains)
                .map(modifier -> modifier + " ")
                .collect(Collectors.joining());
    }
}
