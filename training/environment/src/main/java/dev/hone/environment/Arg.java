package dev.hone.environment;

import module java.base;

/** Describes a parameter of a {@link Tool}, or names the column of a constructor's parameter. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.PARAMETER, ElementType.RECORD_COMPONENT})
public @interface Arg {
    /** The name of the parameter. Default: its name in the code, which requires the compiler option -parameters. */
    String value() default "";

    /** Describes the parameter to the model. */
    String description() default "";

    /** Whether the model can omit it. The method then gets null, or an empty Optional. */
    boolean optional() default false;
}
