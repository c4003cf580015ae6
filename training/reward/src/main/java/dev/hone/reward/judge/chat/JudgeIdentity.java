package dev.hone.reward.judge.chat;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The signs of the model behind a service's name. Unknown ones are empty.
 *
 * @param model as the service names it in a response
 * @param fingerprint the response's {@code system_fingerprint}
 * @param trial a digest of the reply to a trial request
 */
record JudgeIdentity(String model, String fingerprint, String trial) {
    static final JudgeIdentity UNKNOWN = new JudgeIdentity("", "", "");

    /** The names that a service reports. */
    enum Name {
        MODEL, FINGERPRINT
    }

    static JudgeIdentity ofResponse(JsonNode body) {
        return new JudgeIdentity(body.path("model").asString(""), body.path("system_fingerprint").asString(""), "");
    }

    static JudgeIdentity read(JsonNode stored) {
        return new JudgeIdentity(stored.path(0).asString(""), stored.path(1).asString(""), stored.path(2).asString(""));
    }

    JsonNode stored() { return JsonNodeFactory.instance.arrayNode().add(model).add(fingerprint).add(trial); }

    JudgeIdentity withTrial(String digest) { return new JudgeIdentity(model, fingerprint, digest); }

    /** The names that both have, with different values. */
    Set<Name> differences(JudgeIdentity other) {
        Set<Name> names = EnumSet.noneOf(Name.class);
        if (differ(model, other.model)) { names.add(Name.MODEL); }
        if (differ(fingerprint, other.fingerprint)) { names.add(Name.FINGERPRINT); }
        return names;
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }
}
