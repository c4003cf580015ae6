package dev.hone.text.template.jinja;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * A Python str with the sources of its characters, or Markup. Other texts are plain Strings.
 *
 * <p>Each character has a source: 0 for the template, or its address among the texts of the messages ({@link
 * JinjaSources}). The two highest bits number the generation block that has printed it.
 */
final class JinjaString implements CharSequence {
    static final int ADDRESS = (1 << 30) - 1;

    private final String text;
    private final int @Nullable [] places;
    private final boolean markup;

    private JinjaString(String text, int @Nullable [] places, boolean markup) {
        this.text = text;
        this.places = places;
        this.markup = markup;
    }

    /** A text with consecutive addresses. */
    static CharSequence at(String text, int address) {
        int[] places = new int[text.length()];
        for (int i = 0; i < places.length; i++) { places[i] = address + i; }
        return new JinjaString(text, places, false);
    }

    @Override public int length() { return text.length(); }

    @Override public char charAt(int index) { return text.charAt(index); }

    @Override public CharSequence subSequence(int start, int end) { return part(this, start, end); }

    @Override public String toString() { return text; }

    private static int @Nullable [] placesOf(CharSequence text) {
        return text instanceof JinjaString known ? known.places : null;
    }

    /** A part of a text with its sources. */
    static CharSequence part(CharSequence text, int start, int end) {
        if (start == 0 && end == text.length()) { return text; }
        if (!(text instanceof JinjaString whole)) { return text.toString().substring(start, end); }
        int[] places = whole.places;
        return new JinjaString(whole.text.substring(start, end),
                places == null ? null : Arrays.copyOfRange(places, start, end), whole.markup);
    }

    /** A text that was converted character by character, such as to upper case. */
    static CharSequence changed(CharSequence original, String text) {
        int[] places = placesOf(original);
        if (places == null || places.length == 0) { return text; }
        int[] changed = new int[text.length()];
        // a few characters change their length, which shifts the sources next to them by one
        for (int i = 0; i < changed.length; i++) {
            changed[i] = places[(int) ((long) i * places.length / changed.length)];
        }
        return new JinjaString(text, changed, false);
    }

    /** Whether a value is Markup, which the operator {@code +} does not escape. */
    static boolean isMarkup(Object value) { return value instanceof JinjaString text && text.markup; }

    static CharSequence markup(CharSequence text) { return new JinjaString(text.toString(), placesOf(text), true); }

    /** Converts Markup to an ordinary text. */
    static CharSequence unmarked(CharSequence text) {
        return isMarkup(text) ? new JinjaString(text.toString(), placesOf(text), false) : text;
    }

    /** Builds a text within the limits of a rendering. */
    static final class Builder {
        private final JinjaRun run;
        private final StringBuilder text = new StringBuilder();
        private int @Nullable [] places;

        Builder(JinjaRun run) { this.run = run; }

        int length() { return text.length(); }

        Builder append(CharSequence more) {
            int start = text.length();
            run.text(more.length());
            run.length((long) start + more.length());
            text.append(more);
            int[] added = placesOf(more);
            if (added != null) { System.arraycopy(added, 0, reserved(), start, added.length); }
            return this;
        }

        Builder append(CharSequence more, int from, int to) { return append(part(more, from, to)); }

        /** Appends the replacement of a character, such as its escape sequence. */
        void appendFor(CharSequence original, int at, String more) {
            append(more);
            int[] known = placesOf(original);
            // only the last one has the source, so that each source occurs once
            if (known != null) { reserved()[text.length() - 1] = known[at]; }
        }

        /** Appends characters that belong to the same generation block as those at an index of another text. */
        Builder appendInstead(CharSequence original, int at, CharSequence more) {
            int start = text.length();
            append(more);
            int[] known = placesOf(original);
            int block = known == null || at >= known.length ? 0 : known[at] & ~ADDRESS;
            if (block != 0) {
                int[] all = reserved();
                for (int i = start; i < text.length(); i++) { all[i] = all[i] & ADDRESS | block; }
            }
            return this;
        }

        /** Sets the generation block of all characters from an index on. */
        void generated(int from, int block) {
            int[] all = reserved();
            for (int i = from; i < text.length(); i++) { all[i] = all[i] & ADDRESS | (1 + (block & 1)) << 30; }
        }

        /** Sources for all characters so far, 0 for new ones. */
        private int[] reserved() {
            int[] known = places;
            if (known == null || known.length < text.length()) {
                known = known == null ? new int[text.length()] : Arrays.copyOf(known, 2 * text.length());
                places = known;
            }
            return known;
        }

        CharSequence build() {
            int[] known = places;
            return known == null
                    ? text.toString()
                    : new JinjaString(text.toString(), Arrays.copyOf(known, text.length()), false);
        }

        /** The sources of all characters; empty if the template wrote all of them. */
        int[] places() { return places == null ? new int[0] : Arrays.copyOf(places, text.length()); }

        @Override public String toString() { return text.toString(); }
    }
}
