package dev.hone.reward.answer;

import module java.base;
import dev.hone.reward.answer.Token.Kind;

/** Splits an answer in LaTeX, Unicode or plain text into normalised tokens. */
final class Scanner {
    /** Interpretations of a comma between digits. */
    enum Commas {
        /** A comma before three digits is a thousands separator (1,234); any other comma separates two numbers. */
        GROUP,
        /** 1,5 is one and a half, but 1,500 is not. */
        POINT,
        /** Always a separator. */
        SEPARATE
    }

    private static final int MOST_TOKENS = 1000;
    private static final int DEEPEST = 20;
    private static final String EXPONENT = "(?:[eE][-+]?+\\d++(?![\\d.]))?+";
    private static final String PLAIN = "(?:\\d++(?:\\.\\d++)?+|\\.\\d++)" + EXPONENT;
    private static final String GROUPED = "(?!\\d{1,3}(?: \\d{3})++,\\d)(?:\\d{1,3}(?:,\\d{3})++(?!\\d)"
            + "|\\d{1,2}(?:,\\d{2}){1,6},\\d{3}(?!\\d)|\\d{1,3}(?:[ '’]\\d{3})++(?!\\d))(?:\\.\\d++)?+" + EXPONENT;
    private static final Map<Commas, Pattern> NUMBERS = Map.of(
            Commas.GROUP, Pattern.compile(GROUPED
                    + "|(?<points>\\d{1,3}(?:\\.\\d{3}){2,}+(?!\\d)(?:,\\d++)?+|\\d{1,3}(?:[. ]\\d{3})++,\\d++)|"
                    + PLAIN),
            Commas.POINT, Pattern.compile("(?<points>(?![1-9]\\d{0,2},\\d{3}(?!\\d))\\d++,\\d++)" + EXPONENT + "|"
                    + GROUPED + "|" + PLAIN),
            Commas.SEPARATE, Pattern.compile("(?<points>(?!))|" + PLAIN));
    /** 0.1\overline{6} */
    private static final Pattern REPEATING = Pattern
            .compile("(\\d{1,40})\\.(\\d{0,40})\\\\(?:overline|bar|dot)\\s*\\{?(\\d{1,40})\\}?");
    private static final Pattern COMMAND = Pattern.compile("\\\\([A-Za-z]+|.)", Pattern.DOTALL);
    private static final Pattern LETTERS = Pattern.compile("\\p{L}[\\p{L}\\p{M}'’]*+");
    /** Adjacent letters that are a product in plain text. */
    private static final Pattern PRODUCT = Pattern.compile("[a-zA-Z]x|ab|abc|bc|cd|xy|xyz|yz|xz|mn|pq|pqr|rs|st|uv");
    private static final Pattern SHORT_WORD = Pattern
            .compile("(?i)[mcdk]m|[mk]?g|m?l|cc|lbs?|oz|ft|yd|mi|hrs?|ms|k?hz|kj|kw|"
                    + "in|is|or|an|no|up|at|to|of|if|it|so|we|on|by|be|do|go|he|me|my|us|[ap]m|as");

    private static final Map<String, String> SIGNS = Map.ofEntries(Map.entry("cdot", "*"), Map.entry("times", "*"),
            Map.entry("ast", "*"), Map.entry("div", "/"), Map.entry("pm", "±"), Map.entry("mp", "∓"),
            Map.entry("le", "≤"), Map.entry("leq", "≤"), Map.entry("leqslant", "≤"), Map.entry("ge", "≥"),
            Map.entry("geq", "≥"), Map.entry("geqslant", "≥"), Map.entry("lt", "<"), Map.entry("gt", ">"),
            Map.entry("ne", "≠"), Map.entry("neq", "≠"), Map.entry("approx", "="), Map.entry("equiv", "="),
            Map.entry("cup", "∪"), Map.entry("in", "∈"), Map.entry("infty", "∞"), Map.entry("emptyset", "∅"),
            Map.entry("varnothing", "∅"), Map.entry("lbrace", "{"), Map.entry("rbrace", "}"), Map.entry("{", "{"),
            Map.entry("}", "}"), Map.entry("lbrack", "["), Map.entry("rbrack", "]"), Map.entry("langle", "("),
            Map.entry("rangle", ")"), Map.entry("lvert", "|"), Map.entry("rvert", "|"), Map.entry("vert", "|"),
            Map.entry("mid", "|"), Map.entry("lfloor", "⌊"), Map.entry("rfloor", "⌋"), Map.entry("lceil", "⌈"),
            Map.entry("rceil", "⌉"), Map.entry("%", "%"), Map.entry("\\", "\\\\"), Map.entry("cr", "\\\\"),
            Map.entry("colon", ":"), Map.entry("land", ","), Map.entry("lor", ","), Map.entry("to", "="),
            Map.entry("rightarrow", "="), Map.entry("implies", "="), Map.entry("Rightarrow", "="));
    private static final Set<String> FUNCTIONS = Set.of("frac", "sqrt", "binom", "sin", "cos", "tan", "cot", "sec",
            "csc", "arcsin", "arccos", "arctan", "sinh", "cosh", "tanh", "log", "ln", "lg", "exp", "abs", "floor",
            "ceil", "begin", "end");
    private static final Set<String> GREEK = Set.of("alpha", "beta", "gamma", "delta", "epsilon", "varepsilon", "zeta",
            "eta", "theta", "vartheta", "iota", "kappa", "lambda", "mu", "nu", "xi", "rho", "sigma", "tau", "phi",
            "varphi", "chi", "psi", "omega", "Gamma", "Delta", "Theta", "Lambda", "Sigma", "Phi", "Psi", "Omega", "pi",
            "ell", "hbar", "dots");
    /** Functions that are written without a backslash in plain text. */
    private static final Set<String> PLAIN_FUNCTIONS = Set.of("sqrt", "sin", "cos", "tan", "arcsin", "arccos", "arctan",
            "log", "ln", "exp", "abs", "binom");
    /** Commands that change only the appearance of the next group. */
    private static final Set<String> LOOKS = Set.of("left", "right", "big", "Big", "bigg", "Bigg", "bigl", "bigr",
            "Bigl",
            "Bigr", "biggl", "biggr", "displaystyle", "textstyle", "limits", "mathbf", "mathbb", "mathcal", "mathit",
            "boldsymbol", "bm", "vec", "hat", "bar", "overline", "underline", "boxed", "fbox", "quad", "qquad",
            "hspace",
            "circ", "degree", "prime", "rm", "bf", "it", "middle", "not", "phantom", "color", "Large", "large");
    private static final Set<String> TEXTS = Set.of("text", "textbf", "textit", "textrm", "texttt", "mathrm", "mbox",
            "hbox", "operatorname", "mathsf", "mathtt", "textsf", "emph", "unit", "units");

    private final String text;
    private final Commas commas;
    private final boolean maths;
    private final List<Token> tokens = new ArrayList<>();
    private int at;
    private boolean apart;
    /** Nesting depth of text groups. */
    private final int depth;

    private Scanner(String text, Commas commas, boolean maths, int depth) {
        this.depth = depth;
        this.text = text;
        this.commas = commas;
        this.maths = maths;
    }

    /**
     * The tokens up to the end of the sentence.
     *
     * @param text normalised by {@link Spelling}
     * @param maths whether adjacent letters are a product instead of a word
     * @throws Unreadable for an unknown command, or a text that is too long
     */
    static List<Token> scan(String text, Commas commas, boolean maths) { return scan(text, commas, maths, 0); }

    private static List<Token> scan(String text, Commas commas, boolean maths, int depth) {
        if (depth > DEEPEST) { throw new Unreadable("more than " + DEEPEST + " nested text groups"); }
        Scanner scanner = new Scanner(text, commas, maths, depth);
        while (scanner.at < text.length() && scanner.next()) {
            if (scanner.tokens.size() > MOST_TOKENS) { throw new Unreadable("longer than " + MOST_TOKENS + " parts"); }
        }
        return scanner.tokens;
    }

    /** False at the end of a sentence. */
    private boolean next() {
        char c = text.charAt(at);
        if (Character.isWhitespace(c)) {
            at++;
            apart = true;
            return true;
        }
        if (c >= '0' && c <= '9' || c == '.' && digit(at + 1) && !afterLetter()) {
            number();
        } else if (c == '\\') {
            command();
        } else if (Character.isLetter(c)) {
            letters();
        } else if (c == '.' || c == '!' && (at + 1 == text.length() || text.charAt(at + 1) == ' ') && afterWord()) {
            boolean shortened = !tokens.isEmpty() && tokens.getLast().text().matches("(?i)approx|ca|rs");
            at++;
            return shortened || at < text.length() && !Character.isWhitespace(text.charAt(at));
        } else if ("$~`\"#@?".indexOf(c) >= 0) {
            at++; // mathematical symbols, currencies and quotes
        } else {
            add(Kind.SIGN, String.valueOf(c), 1);
        }
        return true;
    }

    /** As in No.7. */
    private boolean afterLetter() { return at > 0 && Character.isLetter(text.charAt(at - 1)); }

    private boolean afterWord() { return tokens.isEmpty() || tokens.getLast().is(Kind.WORD); }

    private boolean digit(int place) { return place < text.length() && Character.isDigit(text.charAt(place)); }

    private void add(Kind kind, String value, int length) {
        tokens.add(new Token(kind, value, apart));
        apart = false;
        at += length;
    }

    private void number() {
        Matcher repeating = REPEATING.matcher(text).region(at, text.length());
        if (repeating.lookingAt()) {
            String before = repeating.group(1) + repeating.group(2);
            BigInteger whole = new BigInteger(before + repeating.group(3)).subtract(new BigInteger(before));
            BigInteger nines = BigInteger.TEN.pow(repeating.group(3).length()).subtract(BigInteger.ONE)
                    .multiply(BigInteger.TEN.pow(repeating.group(2).length()));
            add(Kind.NUMBER, whole + "/" + nines, repeating.end() - at);
            return;
        }
        Matcher number = Objects.requireNonNull(NUMBERS.get(commas)).matcher(text).region(at, text.length())
                .useTransparentBounds(true);
        if (!number.lookingAt()) { throw new Unreadable("a number that cannot be read"); }
        String digits = number.group("points") == null
                ? number.group().replaceAll("[, '’]", "")
                : number.group().replaceAll("[. ]", "").replace(',', '.');
        add(Kind.NUMBER, digits, number.end() - at);
    }

    private void letters() {
        Matcher run = LETTERS.matcher(text).region(at, text.length());
        run.lookingAt();
        String word = run.group();
        String lower = word.toLowerCase(Locale.ROOT);
        boolean number = digit(run.end()) && !maths
                && Character.UnicodeScript.of(word.codePointBefore(word.length())) == Character.UnicodeScript.LATIN; // H42
        if (PLAIN_FUNCTIONS.contains(lower)) {
            add(Kind.FUNCTION, lower, word.length());
        } else if (lower.equals("pi") || word.equals("π")) {
            add(Kind.NAME, "pi", word.length());
        } else if (Set.of("infinity", "inf", "oo").contains(lower)) {
            add(Kind.SIGN, "∞", word.length());
        } else if (Set.of("or", "and", "oder", "und", "ou", "et", "或", "和").contains(lower)) {
            add(Kind.SIGN, "&&", word.length());
        } else if (Set.of("percent", "pct", "prozent").contains(lower)) {
            add(Kind.SIGN, "%", word.length());
        } else if (number) {
            int end = run.end();
            while (end < text.length() && Character.isLetterOrDigit(text.charAt(end))) { end++; }
            add(Kind.WORD, text.substring(at, end), end - at);
        } else if (word.length() == 1 && !article(word) && !isUnit(run.end())
                && (c(word) < 0x250 || c(word) >= 0x370 && c(word) < 0x400)) {
            add(Kind.NAME, word, 1);
        } else if (isProduct(word)) {
            for (int i = 0; i < word.length(); i++) {
                tokens.add(new Token(Kind.NAME, word.substring(i, i + 1), apart));
            }
            apart = false;
            at += word.length();
        } else {
            add(Kind.WORD, word, word.length());
        }
    }

    private static char c(String word) { return word.charAt(0); }

    /** The words "a" and "I". */
    private boolean article(String word) {
        return !maths && (word.equals("a") || word.equals("I")) && at + 2 < text.length()
                && text.charAt(at + 1) == ' ' && Character.isLetterOrDigit(text.charAt(at + 2));
    }

    /** A single letter in plain text between a number and the end or another unit: 5 m/s. */
    private boolean isUnit(int end) {
        boolean measured = !tokens.isEmpty() && (tokens.getLast().is(Kind.NUMBER) || tokens.getLast().is("/")
                && tokens.size() > 1 && tokens.get(tokens.size() - 2).is(Kind.WORD));
        return !maths && measured && (apart || !tokens.getLast().is(Kind.NUMBER))
                && "mgshLlNJWVAKCF".indexOf(text.charAt(at)) >= 0
                && (end == text.length()
                        || "+-*=)".indexOf(text.substring(end).stripLeading().concat(" ").charAt(0)) < 0);
    }

    private boolean isProduct(String word) {
        if (!word.chars().allMatch(c -> c < 128 && Character.isLetter(c)) || SHORT_WORD.matcher(word).matches()) {
            return false;
        }
        return PRODUCT.matcher(word).matches() || maths && (word.length() == 2 || word.matches("[a-z&&[^aeiou]]{3}"));
    }

    private void command() {
        Matcher command = COMMAND.matcher(text).region(at, text.length());
        if (!command.lookingAt()) {
            at++;
            return;
        }
        String name = command.group(1);
        int length = command.end() - at;
        if (SIGNS.containsKey(name)) {
            add(Kind.SIGN, Objects.requireNonNull(SIGNS.get(name)), length);
        } else if (FUNCTIONS.contains(name)) {
            add(Kind.FUNCTION, name, length);
        } else if (GREEK.contains(name)) {
            add(Kind.NAME, name, length);
        } else if (TEXTS.contains(name)) {
            at += length;
            words();
        } else if (LOOKS.contains(name) || !Character.isLetter(name.charAt(0))) {
            at += length;
            if (name.equals("left") || name.equals("right")) { skipPoint(); }
        } else if (!maths && tokens.stream().anyMatch(token -> token.is(Kind.NUMBER) || token.is(Kind.NAME))) {
            at = text.length(); // the sentence continues after its answer
        } else {
            throw new Unreadable("\\" + name);
        }
    }

    /** \right. has no bracket. */
    private void skipPoint() {
        if (at < text.length() && text.charAt(at) == '.') { at++; }
    }

    /** A group with text. */
    private void words() {
        while (at < text.length() && text.charAt(at) == ' ') { at++; }
        int end = at < text.length() && text.charAt(at) == '{' ? Spelling.closing(text, at) : -1;
        if (end < 0) { return; }
        boolean unit = !tokens.isEmpty() && tokens.getLast().is(Kind.NUMBER);
        scan(text.substring(at + 1, end), commas, false, depth + 1).stream()
                .map(token -> unit && token.is(Kind.NAME) ? new Token(Kind.WORD, token.text(), token.apart()) : token)
                .forEach(tokens::add);
        apart = true;
        at = end + 1;
    }
}
