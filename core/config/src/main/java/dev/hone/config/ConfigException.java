package dev.hone.config;

import module java.base;

/** An invalid configuration, with all mistakes in it. */
public final class ConfigException extends HoneException {
    private static final int MAX_LISTED = 200;

    private final transient List<Problem> problems;

    public ConfigException(List<Problem> problems) {
        super(message(problems));
        this.problems = List.copyOf(problems);
    }

    public ConfigException(Problem problem) { this(List.of(problem)); }

    public List<Problem> problems() { return problems; }

    private static String message(List<Problem> problems) {
        String lines = problems.stream().limit(MAX_LISTED).map(problem -> "\n  " + problem.text())
                .collect(Collectors.joining());
        String rest = problems.size() > MAX_LISTED ? "\n  … and " + (problems.size() - MAX_LISTED) + " more" : "";
        String count = problems.size() == 1 ? "1 mistake" : problems.size() + " mistakes";
        return count + " in the configuration:" + lines + rest;
    }
}
