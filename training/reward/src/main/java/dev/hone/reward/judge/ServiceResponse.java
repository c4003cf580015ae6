package dev.hone.reward.judge;

import module java.base;

/**
 * The result of a request to a service.
 *
 * @param status of HTTP; 0 if no complete response arrived
 * @param body also that of an error, in which secrets are not masked
 * @param failure the reason, without secrets; empty after a success
 */
public record ServiceResponse(int status, byte[] body, String failure) {
    /** The status for a refused certificate, as Cloudflare uses it. */
    public static final int UNTRUSTED = 526;
    /** The words of OpenAI, of Anthropic, and of Google's daily quotas. */
    private static final Pattern NO_CREDIT = Pattern
            .compile("insufficient_quota|credit balance is too low|\"quotaId\": *\"[^\"]*PerDay");
    /** Google's field, or a sentence such as "try again in 1m2.5s" or "retry after 20 seconds". */
    private static final Pattern WAIT = Pattern.compile("(?i)(?:\"retryDelay\": *\"|(?:try again|retry) (?:in|after) )"
            + "(?:(\\d+)h)?(?:(\\d+)m(?!s))?(?:(\\d+(?:\\.\\d+)?) ?(ms|s))?");

    public boolean succeeded() { return failure.isEmpty(); }

    public String text() { return new String(body, StandardCharsets.UTF_8); }

    /** Whether the account's credit or daily quota has ended, so that waiting does not help. */
    public boolean isOutOfCredit() { return status == 402 || !succeeded() && NO_CREDIT.matcher(text()).find(); }

    /** The longest wait that the body asks for, in seconds; 0 if it names none. */
    double waitInBody() {
        return WAIT.matcher(text()).results().mapToDouble(wait -> 3600 * number(wait, 1) + 60 * number(wait, 2)
                + number(wait, 3) / ("ms".equals(wait.group(4)) ? 1000 : 1)).max().orElse(0);
    }

    private static double number(MatchResult match, int group) {
        return Double.parseDouble(Objects.requireNonNullElse(match.group(group), "0"));
    }
}
