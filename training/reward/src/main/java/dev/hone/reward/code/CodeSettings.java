package dev.hone.reward.code;

import module java.base;

/**
 * How programs of a language are compiled and run.
 *
 * @param language {@code java}, {@code python}, {@code javascript}, {@code c}, {@code cpp}, or another name with commands
 * @param build command that compiles {@code {file}}; empty = that of the language
 * @param command command that runs {@code {file}}, or the output of {@code build}; empty = that of the language
 * @param sandbox empty = isolated from files, network and other processes; {@code none} = not isolated; or words before
 *         each command, such as {@code docker run … IMAGE}
 * @param classPath further classes for Java
 * @param limits of each run
 */
public record CodeSettings(String language, String build, String command, String sandbox, String classPath,
        ProgramLimits limits) {
    /** The language's own commands with the default limits. */
    public static CodeSettings of(String language) {
        return new CodeSettings(language, "", "", "", "", ProgramLimits.DEFAULT);
    }
}
