package dev.hone.environment;

import module java.base;

/**
 * Marks a method that the model can call. The method gets the arguments of the call; the model reads its result. An
 * exception becomes an error message for the model.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Tool {
    /** Describes the tool to the model. */
    String value() default "";

    /** The name of the tool; default: the name of the method. */
    String name() default "";
}
