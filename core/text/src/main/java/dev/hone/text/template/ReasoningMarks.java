package dev.hone.text.template;

import module java.base;

/**
 * The marks that separate reasoning from the answer: a pair of tags, or channels. With channels, a reply consists of
 * several messages, each with a header that names its channel or recipient, as in gpt-oss.
 *
 * @param tags pairs that can enclose reasoning at the start of a reply
 * @param answerHeader the header of an answer, up to its text; empty if the template has no channels
 * @param channelChange the text between reasoning and an answer; empty if the template has no channels
 * @param expected whether the template itself knows reasoning
 */
record ReasoningMarks(List<Tags> tags, Optional<String> answerHeader, String channelChange, boolean expected) {
    static final Tags THINK = new Tags("<think>", "</think>");
    /** Tags of templates that do not write reasoning in every kind of turn. */
    static final List<Tags> KNOWN = List.of(new Tags("<|channel>thought", "<channel|>"),
            new Tags("[THINK]", "[/THINK]"), THINK);
    static final ReasoningMarks DEFAULT = new ReasoningMarks(List.of(THINK), Optional.empty(), "", false);
    static final ReasoningMarks NONE = new ReasoningMarks(List.of(), Optional.empty(), "", false);

    static final String HEADER_START = "<|start|>";
    static final String HEADER_END = "<|message|>";
    static final List<String> MESSAGE_ENDS = List.of("<|end|>", "<|eom|>", "<|eot|>", "<|call|>", "<|return|>");
    private static final List<String> IN_HEADERS = List.of(HEADER_START, HEADER_END, "<|channel|>", "<|constrain|>");

    record Tags(String open, String close) {
        /** The length of the opening tag at the start of a reply, with the blanks around it; 0 if there is none. */
        int openingLength(String reply) { return lengthAt(reply, 0, open); }

        /** The length of a block without reasoning at the start of a reply, with or without its opening tag. */
        int emptyBlockLength(String reply) { return lengthAt(reply, openingLength(reply), close); }

        private static int lengthAt(String reply, int from, String tag) {
            int at = Marks.afterSpaces(reply, from);
            return reply.startsWith(tag, at) ? Marks.afterSpaces(reply, at + tag.length()) : 0;
        }
    }

    boolean hasChannels() { return answerHeader.isPresent(); }

    /** The tags whose first one ends a prompt. */
    Optional<Tags> openedBy(String prompt) {
        String end = prompt.stripTrailing();
        return tags.stream().filter(pair -> end.endsWith(pair.open)).findFirst();
    }

    /** The tags whose second one ends a prompt. */
    Optional<Tags> closedBy(String prompt) {
        String end = prompt.stripTrailing();
        return tags.stream().filter(pair -> end.endsWith(pair.close)).findFirst();
    }

    /** The opening tag that the prompt of a reply must have ended with; empty if there was none. */
    String impliedOpening(String reply) {
        return tags.stream().filter(pair -> reply.contains(pair.close) && !reply.stripLeading().startsWith(pair.open))
                .map(Tags::open).findFirst().orElse("");
    }

    String answerOpening(String prompt) {
        if (answerHeader.isPresent()) {
            return prompt.lastIndexOf(HEADER_END) > prompt.lastIndexOf(HEADER_START) ? "" : answerHeader.get();
        }
        return openedBy(prompt).map(pair -> closing(pair.close)).orElse("");
    }

    /** The text that ends reasoning and opens the answer; {@code tag} is ignored with channels. */
    String closing(String tag) { return hasChannels() ? channelChange : "\n" + tag + "\n\n"; }

    boolean contains(String token) {
        return tags.stream().anyMatch(pair -> pair.open.contains(token) || pair.close.contains(token))
                || hasChannels() && (IN_HEADERS.contains(token) || MESSAGE_ENDS.contains(token));
    }

    boolean occursIn(String text) {
        return tags.stream().anyMatch(pair -> text.contains(pair.open) || text.contains(pair.close));
    }
}
