package dev.hone.config;

import module java.base;

/** The heading of a record's settings in help and documentation. Default: the name of the record. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface SettingGroup {
    String value();
}
