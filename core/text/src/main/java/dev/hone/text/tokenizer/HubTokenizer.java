package dev.hone.text.tokenizer;

import module java.base;
import ai.djl.huggingface.tokenizers.HuggingFaceTokenizer;
import ai.djl.huggingface.tokenizers.jni.CharSpan;
import ai.djl.huggingface.tokenizers.jni.TokenizersLibrary;
import dev.hone.decision.LongTexts;
import dev.hone.decision.TokenizerProperties;
import dev.hone.text.DataException;

/**
 * The tokenizer of a Hugging Face model folder (tokenizer.json), based on the Rust core of the Hugging Face tokenizers
 * library. Ids, ranges and texts equal those in Python. {@link Tokenizer#load} opens all types of tokenizers.
 */
public final class HubTokenizer implements Tokenizer {
    private final HuggingFaceTokenizer nativeTokenizer;
    private final Vocabulary vocabulary;

    private HubTokenizer(HuggingFaceTokenizer nativeTokenizer, Vocabulary vocabulary) {
        this.nativeTokenizer = nativeTokenizer;
        this.vocabulary = vocabulary;
    }

    /**
     * Reads the tokenizer of a model folder.
     *
     * @throws DataException if tokenizer.json is missing or damaged, with advice
     */
    public static HubTokenizer load(Path modelFolder) {
        VocabularyReader reader = new VocabularyReader(modelFolder);
        Path file = reader.file();
        Vocabulary vocabulary = reader.read();
        try {
            HuggingFaceTokenizer loaded = TokenizerProperties.during(() -> file.endsWith("tokenizer.json")
                    ? HuggingFaceTokenizer.builder().optTokenizerPath(file.toAbsolutePath()).optPadding(false)
                            .optTruncation(false).build()
                    : HuggingFaceTokenizer.newInstance(new ByteArrayInputStream(reader.json()),
                            Map.of("padding", "false", "truncation", "false")));
            return new HubTokenizer(loaded, vocabulary);
        } catch (Exception e) { // the binding throws the errors of the Rust library
            throw new DataException(file + " is not a usable tokenizer (" + e.getMessage() + "): it is damaged or newer"
                    + " than this program; save it again with a current transformers", e);
        }
    }

    @Override public int[] encode(String text) { return run(text, false, HubTokenizer::ids); }

    @Override public int[] encodeWithSpecialTokens(String text) { return run(text, true, HubTokenizer::ids); }

    @Override
    public TokenSpans encodeWithSpans(String text) { return run(text, false, encoding -> spans(text, encoding)); }

    private static TokenSpans spans(String text, long encoding) {
        CharSpan[] spans = TokenizersLibrary.LIB.getTokenCharSpans(encoding);
        CodePoints points = new CodePoints(text);
        int[] starts = new int[spans.length];
        int[] ends = new int[spans.length];
        for (int i = 0; i < spans.length; i++) {
            if (spans[i] != null) { // tokens without text have no range
                starts[i] = points.utf16(spans[i].getStart());
                ends[i] = points.utf16(spans[i].getEnd());
            }
        }
        return new TokenSpans(ids(encoding), starts, ends);
    }

    @Override public String decode(int[] ids) { return decode(ids, false); }

    @Override public String decodeWithoutSpecialTokens(int[] ids) { return decode(vocabulary.known(ids), true); }

    @Override public Vocabulary vocabulary() { return vocabulary; }

    /** Reads only the needed parts of a native encoding. The binding's own method copies every token's text too. */
    private <T> T run(String text, boolean addSpecialTokens, LongFunction<T> reader) {
        if (text.length() > LongTexts.MOST) {
            throw new DataException("a text has " + text.length() + " characters, expected at most " + LongTexts.MOST
                    + ": shorten or split it");
        }
        long encoding = TokenizersLibrary.LIB.encode(nativeTokenizer.getHandle(),
                CodePoints.withoutUnpairedSurrogates(text), addSpecialTokens);
        try {
            return reader.apply(encoding);
        } finally {
            TokenizersLibrary.LIB.deleteEncoding(encoding);
            Reference.reachabilityFence(this); // the binding frees its memory in a finalizer
        }
    }

    private String decode(int[] ids, boolean skipSpecialTokens) {
        long[] wide = new long[ids.length];
        for (int i = 0; i < ids.length; i++) {
            vocabulary.require(ids[i], i);
            wide[i] = ids[i];
        }
        try {
            return nativeTokenizer.decode(wide, skipSpecialTokens);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private static int[] ids(long encoding) {
        return LongStream.of(TokenizersLibrary.LIB.getTokenIds(encoding)).mapToInt(id -> (int) id).toArray();
    }
}
