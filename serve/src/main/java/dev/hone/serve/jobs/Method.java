package dev.hone.serve.jobs;

import module java.base;

/** The training methods of OpenAI's API. */
enum Method {
    SUPERVISED("sft"), DPO("dpo"), REINFORCEMENT("grpo");

    private final String command;

    Method(String command) { this.command = command; }

    /** The name in requests. */
    String key() { return name().toLowerCase(Locale.ROOT); }

    /** The name of the Hone command. */
    String command() { return command; }

    static Optional<Method> of(String key) {
        return Arrays.stream(values()).filter(method -> method.key().equals(key)).findFirst();
    }
}
