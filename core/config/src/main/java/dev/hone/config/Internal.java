package dev.hone.config;

import module java.base;

/** Marks a member of a public type that only Hone's modules may call. It can change or disappear in any version. */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR})
public @interface Internal {
}
