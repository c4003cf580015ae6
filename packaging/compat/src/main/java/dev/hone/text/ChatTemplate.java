package dev.hone.text;

import module java.base;

/** @deprecated Use {@link dev.hone.text.template.ChatTemplate}. */
@Deprecated
public final class ChatTemplate {
    private ChatTemplate() {}

    /** @deprecated Use {@link dev.hone.text.template.ChatTemplate.Options}. */
    @Deprecated
    public static final class Options {
        public static final dev.hone.text.template.ChatTemplate.Options WHOLE = dev.hone.text.template.ChatTemplate.Options.WHOLE;
        public static final dev.hone.text.template.ChatTemplate.Options PROMPT = dev.hone.text.template.ChatTemplate.Options.PROMPT;

        private Options() {}
    }

    public static dev.hone.text.template.ChatTemplate parse(String source) {
        return dev.hone.text.template.ChatTemplate.parse(source);
    }

    public static dev.hone.text.template.ChatTemplate named(String name) {
        return dev.hone.text.template.ChatTemplate.named(name);
    }

    public static Optional<dev.hone.text.template.ChatTemplate> ofModelFolder(Path folder) {
        return dev.hone.text.template.ChatTemplate.ofModelFolder(folder);
    }
}
