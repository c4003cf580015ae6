package dev.hone.architecture;

import module java.base;
import java.lang.reflect.AccessFlag;

/** The promised members of a build, as a jar of classes without method bodies. japicmp compares later builds with it. */
final class Baseline {
    private static final ClassFile FORMAT = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL);
    private static final FileTime TIME = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    private Baseline() {}

    static void write(PublicApi api, Path file) throws IOException {
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(file))) {
            jar.setLevel(Deflater.BEST_COMPRESSION);
            for (ClassModel type : api.types().values()) {
                jar.putNextEntry(new ZipEntry(type.thisClass().asInternalName() + ".class").setLastModifiedTime(TIME));
                jar.write(FORMAT.transformClass(type, promised(api, type)));
            }
        }
    }

    private static ClassTransform promised(PublicApi api, ClassModel type) {
        MethodTransform signature = MethodTransform.dropping(CodeModel.class::isInstance);
        return (builder, element) -> {
            switch (element) {
                case MethodModel method when api.promises(type, method)
                        || PublicApi.isAbstract(method) && api.isComplete(PublicApi.name(type.thisClass())) ->
                    builder.transformMethod(method, signature);
                // japicmp takes a class without constructors for one that programs can extend.
                case MethodModel method when method.methodName().equalsString("<init>")
                        && !type.flags().has(AccessFlag.FINAL) ->
                    builder.withMethod(method.methodName(), method.methodType(), ClassFile.ACC_PRIVATE, _ -> {});
                case FieldModel field when api.promises(type, field) -> builder.with(field);
                case MethodModel _,FieldModel _,SourceFileAttribute _ -> {
                }
                default -> builder.with(element);
            }
        };
    }
}
