package dev.hone.hub;

import module java.base;
import module java.net.http;

/** Explains a refused request: the hub's reason, and how the user can solve the problem. */
record Refusal(int status, String code, String reason, boolean writes, URI address, HubName subject,
        HubSettings settings) {
    Refusal(HttpResponse<?> answer, HubName subject, HubSettings settings) {
        this(answer.statusCode(), answer.headers().firstValue("X-Error-Code").orElse(""),
                answer.headers().firstValue("X-Error-Message").orElse(""),
                !answer.request().method().matches("GET|HEAD"), answer.uri(), subject, settings);
    }

    HubException exception() {
        Optional<HubSettings.Token> token = settings.tokenFor(settings.endpoint());
        if (status == 401 && token.isPresent() && (writes || reason.contains("Invalid credentials"))) {
            return new HubException(
                    "the token in %s is not valid at %s (401): create another one at %s/settings/tokens%s".formatted(
                            token.get().source(), host(), hub(),
                            writes ? "" : ", or remove it to read public repositories"));
        }
        return writes ? written() : read(token.isPresent());
    }

    private String host() { return settings.endpoint().getHost(); }

    private URI hub() { return settings.endpoint(); }

    /** Returns the address of the repository's web page. */
    private String page() {
        String path = address.getPath().substring(Math.min(hub().getPath().length(), address.getPath().length()));
        return hub() + (path.matches("(/api(/resolve-cache)?)?/datasets/.*") ? "/datasets/" : "/")
                + subject.repository();
    }

    private String answered() { return status + (reason.isEmpty() ? "" : ": " + reason); }

    private HubException written() {
        return switch (status) {
            case 404 -> new HubException(
                    ("%s no longer has %s (%s): it was removed or renamed during the push; run the same command again"
                            + " to create it")
                            .formatted(host(), subject, answered()));
            case 401, 402, 403 -> new HubException(
                    ("%s does not let the current token write to %s (%s): at %s/settings/tokens give it write access"
                            + " to this repository, or to all of %s to create new ones")
                            .formatted(host(), subject, answered(), hub(),
                                    subject.repository().replaceFirst("/.*", "")));
            default -> new HubException(
                    ("%s rejected the push to %s (%s): fix the cause and run the same command again; large files that"
                            + " were already uploaded are not sent again")
                            .formatted(host(), subject, answered()));
        };
    }

    private HubException read(boolean known) {
        String login = known ? "the current token has no read access" : "no token is set";
        return switch (code) {
            case "GatedRepo" -> new HubException(
                    "%s is gated and %s: accept its terms at %s, then set HF_TOKEN to a token of the same account"
                            .formatted(subject, login, page()));
            case "RevisionNotFound" ->
                new HubException("%s has no revision %s, expected a branch, tag or commit: see %s"
                        .formatted(subject.repository(), subject.revision(), page()));
            case "EntryNotFound" -> new HubException(("%s is listed by the hub but no longer exists: run the command"
                    + " again")
                    .formatted(address.getPath()));
            case "EgressLimitReached" -> new HubException(
                    ("%s allows no more downloads for this account (%s): see %s/settings/billing; downloaded data is"
                            + " kept")
                            .formatted(host(), answered(), hub()));
            default -> reason.contains("disabled")
                    ? new HubException("%s has disabled %s (%s): see %s".formatted(host(), subject, answered(), page()))
                    : new HubException(
                            ("there is no folder %s here, and %s has no repository of that name, or it is private (%d;"
                                    + " %s): check the name, or set HF_TOKEN to a token with read access")
                                    .formatted(subject, host(), status, login),
                            true);
        };
    }
}
