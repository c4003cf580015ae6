package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.RenderedText;

/**
 * The state of a rendering: clock, output and remaining resources. Templates come with downloaded models and are not
 * trusted, so time and memory are limited. Real templates need less than a thousandth of these limits. Not thread-safe.
 */
final class JinjaRun {
    private static final int MAX_DEPTH = 600;
    private static final int MAX_TEXT = 1 << 24;
    private static final long MAX_STEPS = 10_000_000;
    private static final long MAX_TOTAL_TEXT = 1L << 28;

    private final Clock clock;
    private long steps = MAX_STEPS;
    private long characters = MAX_TOTAL_TEXT;
    private int depth;
    private JinjaString.Builder output = new JinjaString.Builder(this);
    private int openGenerations;
    private int generations;

    JinjaRun(Clock clock) { this.clock = clock; }

    Clock clock() { return clock; }

    /** Counts one operation for each element. */
    void steps(long count) {
        steps -= count;
        if (steps < 0) {
            throw new JinjaError("the template did more than " + MAX_STEPS + " operations for one conversation: look"
                    + " for an endless loop");
        }
    }

    /** Counts an operation on a value, and more for a long text. */
    void read(Object value) { steps(value instanceof CharSequence text ? 1 + (text.length() >> 6) : 1); }

    /** Reserves space for characters. */
    void text(long count) {
        characters -= count;
        if (characters < 0) { length(1L + MAX_TEXT); }
    }

    /** Checks the length of a new text. */
    void length(long length) {
        if (length > MAX_TEXT) {
            throw new JinjaError("the template produces too much text: the limits are " + MAX_TEXT + " characters per"
                    + " string and " + MAX_TOTAL_TEXT + " in total");
        }
    }

    /** {@code text * count}. */
    CharSequence repeat(CharSequence text, long count) {
        if (text.isEmpty() || count <= 0) { return ""; }
        length(count > MAX_TEXT ? count : count * text.length());
        if (text instanceof String plain) {
            text(count * text.length());
            return plain.repeat((int) count);
        }
        JinjaString.Builder repeated = new JinjaString.Builder(this);
        for (long i = 0; i < count; i++) { repeated.append(text); }
        return repeated.build();
    }

    /** Enters a nesting level; pair with {@link #leave}. */
    void enter() {
        if (++depth > MAX_DEPTH) {
            throw new JinjaError("nested too deeply: more than " + MAX_DEPTH
                    + " levels of macros, blocks, expressions or values");
        }
    }

    void leave() { depth--; }

    void print(CharSequence text) { output.append(text); }

    /** Marks the output of a generation block; of nested blocks, only the outermost counts. */
    void generation(Runnable body) {
        int start = output.length();
        openGenerations++;
        body.run();
        if (--openGenerations == 0) { output.generated(start, generations++); }
    }

    /** Returns the output of an action as a separate text. */
    CharSequence capture(Runnable work) {
        JinjaString.Builder outer = output;
        int outerGenerations = openGenerations;
        output = new JinjaString.Builder(this);
        openGenerations = 0;
        work.run();
        CharSequence text = output.build();
        output = outer;
        openGenerations = outerGenerations;
        return text;
    }

    RenderedText rendered(JinjaSources sources) { return sources.rendered(output); }
}
