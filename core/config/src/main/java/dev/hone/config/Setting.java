package dev.hone.config;

import module java.base;

/**
 * Declares a record component as a setting. Its key is the component's name in snake_case: {@code learningRate} is the
 * YAML key {@code learning_rate} and the flag {@code --learning_rate}. Types: int, long, double, boolean, String, Path,
 * an enum (constants in lower case), a List of these, {@code Map<String, String>}, and Optional of any of them.
 * Creating the reader fails for invalid declarations, such as a default outside its range or a number without a
 * default. A number whose key ends with {@code timeout} or {@code seconds} is a time in seconds; programs can give it
 * as a {@link Duration}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {
    /**
     * The default in the form of the command line; lists have commas. Empty for required and Optional settings, and for
     * an empty text, list or map.
     */
    String value() default "";

    String doc();

    /** Smallest allowed number; in a list it applies to each number. */
    double min() default Double.NEGATIVE_INFINITY;

    double max() default Double.POSITIVE_INFINITY;

    /** Exclusive lower bound; use it instead of {@link #min}. */
    double above() default Double.NEGATIVE_INFINITY;

    /** Exclusive upper bound; use it instead of {@link #max}. */
    double below() default Double.POSITIVE_INFINITY;

    /** Whether the user must set it; a required text must not be empty. */
    boolean required() default false;

    /** Whether the value can name input files. {@code ~} is then the home folder, as in every Path. */
    boolean files() default false;

    /** Whether the name of a {@code .txt} or {@code .md} file stands for its text. */
    boolean textFile() default false;

    /** The kind of file that the value names; models and data sets can also be names on a hub. */
    Names names() default Names.OTHER;

    /** Objects with names on a hub, by the files that are needed. */
    enum Names {
        OTHER,
        MODEL,
        /** A model without its weights. */
        TOKENIZER,
        /** Only the configuration of a model. */
        CONFIG,
        /** Data files; implies {@link Setting#files}. */
        DATASET
    }

    /** Other accepted keys with the same meaning, such as an older name or another tool's name. */
    String[] aliases() default {};

    /**
     * For a list of enum constants: the key of a list of texts that receives all other entries, such as the names of
     * plug-ins. For a path: the key of a text that receives a URL, or a value of the form {@code name(key=…)}. Empty if
     * other values are mistakes.
     */
    String others() default "";

    /** Whether the value may change when a run resumes, although the rest of its record determines the result. */
    boolean freeOnResume() default false;

    /**
     * The conditions under which the setting has an effect in a training. A run warns of the first one that it fails.
     * The forms are {@code KEY}, {@code KEY VALUE}, {@code KEY above N}, {@code KEY below N},
     * {@code KEY other than A, B} and {@code a run without KEY}. A condition on a key that the method lacks is met.
     * A name in capitals is a fact about the run, which the trainer's {@code UnusedSettings} defines.
     */
    String[] needs() default {};
}
