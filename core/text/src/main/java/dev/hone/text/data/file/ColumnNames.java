package dev.hone.text.data.file;

import module java.base;

import dev.hone.text.DataException;

/**
 * Usual names of columns in datasets. The readers use them to find the header of a table and the rows of a JSON
 * document; the meaning of columns is not decided here.
 */
public final class ColumnNames {
    private static final Set<String> USUAL = Set
            .of(("accepted answer best worst answers article better candidates category chat choice chosen "
                    + "chosen_response class comparison completion completions content context conversation "
                    + "conversations correct desirable dialog dialogue dispreferred document documents feedback "
                    + "functions generations grade helpfulness highlights history id input inputs instruction "
                    + "is_correct is_good kto_tag label labels liked loser margin message messages non_preferred "
                    + "non_preferred_output output outputs overall overall_score passage post preference preferred "
                    + "preferred_output prefix problem prompt quality query question rank ranks rating ratings "
                    + "reference rejected rejected_response replies reply response "
                    + "responses reward rewards score scores selected sentence "
                    + "solution source stars steps summaries summary system system_message system_prompt target "
                    + "targets text thumb thumbs thumbs_up tools turns user_input user_prompt verdict vote weight "
                    + "winner").split(" "));
    /** English names, each with its Chinese (simplified and traditional), Japanese and Korean ones. */
    private static final Map<String, String> ENGLISH = byTranslation("""
            question 问题 問題 提问 提問 问句 問句 题目 題目 问 問 質問 질문 문제
            answer 答案 回答 解答 答 답변 정답 답 대답
            response 回复 回覆 回復 答复 答覆 回应 回應 応答 返答 응답
            prompt 提示词 提示詞 プロンプト 프롬프트
            instruction 指令 指示 지시문 지시
            input 输入 輸入 入力 입력
            output 输出 輸出 出力 출력
            context 上下文 文脈 문맥
            background 背景 배경
            system 系统提示 系統提示 系统提示词 系統提示詞 システムプロンプト
            summary 摘要 要約 요약
            text 文本 正文 テキスト 本文 텍스트 본문
            content 内容 內容 내용
            sentence 句子 문장
            review 评论 評論 レビュー 리뷰
            label 标签 標籤 標簽 ラベル 라벨 레이블
            category 类别 類別 分类 分類 カテゴリ カテゴリー 분류 카테고리
            intent 意图 意圖 意図 의도
            sentiment 情感 感情 감정
            score 分数 分數 得分 评分 評分 スコア 点数 점수
            id 序号 序號 编号 編號 番号 번호
            """);
    /** Columns whose value is a list in a single row. */
    private static final Set<String> LISTS = Set.of("messages", "conversation", "conversations", "dialogue", "answers",
            "responses", "completions", "replies", "output", "outputs", "scores", "rewards", "labels", "steps", "tools",
            "prefix");
    private static final Pattern GAP = Pattern.compile("[\\s-]+");
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9]*([_.-][a-z0-9]+)*");

    /** A sentence, which few columns have as their name. */
    private static final Pattern TEXT = Pattern.compile("[.?!。？！]$|\\n|.{60}");
    /** Unlike a question, a statement is no name in the export of a form. */
    private static final Pattern STATEMENT = Pattern.compile("[.!。！]$|，|\\p{IsHan}{10}|^(\\S+ ){5}[^?]*$");

    private ColumnNames() {}

    private static Map<String, String> byTranslation(String table) {
        Map<String, String> english = new HashMap<>();
        for (String line : table.lines().toList()) {
            String[] names = line.split(" ");
            Stream.of(names).skip(1).forEach(name -> english.put(name, names[0]));
        }
        return Map.copyOf(english);
    }

    /** The English name for a usual name in another language. Other names do not change. */
    public static String english(String name) { return ENGLISH.getOrDefault(name, name); }

    /** Normalises a name for comparisons. */
    public static String normal(String name) {
        return GAP.matcher(name.strip().toLowerCase(Locale.ROOT)).replaceAll("_");
    }

    /** A name with the quotes that a shell needs. */
    public static String forShell(String name) {
        if (name.matches("[\\w.-]+")) { return name; }
        return name.matches("[^\"$`!\\\\]*") ? "\"" + name + "\"" : "'" + name.replace("'", "'\\''") + "'";
    }

    /** Whether a table has no header, so that the texts of its first row were taken as names. */
    public static boolean areTexts(List<String> names) {
        return names.stream().noneMatch(ColumnNames::isUsual)
                && 2 * names.stream().filter(name -> STATEMENT.matcher(name).find()).count() > names.size();
    }

    /** The names in the cells of a header; empty for a column without a name. */
    static List<String> ofHeader(List<String> cells, Origin origin) {
        List<String> names = cells.stream().map(ColumnNames::clean).toList();
        Set<String> seen = new HashSet<>();
        for (String name : names) {
            if (!name.isEmpty() && !seen.add(name)) {
                throw new DataException(
                        origin + ": the header names a column twice: " + name + "; every column needs its own name");
            }
        }
        return names;
    }

    /** A message about a header that looks like values or has text above it; otherwise empty. */
    static String note(Collection<String> names, Origin header, List<String> above) {
        if (names.stream().noneMatch(ColumnNames::isUsual)
                && names.stream().anyMatch(name -> TEXT.matcher(name).find())) {
            return "the header is read as " + Row.shortened(String.join(", ", names))
                    + "; if these are values, add a first " + header.unit() + " with names";
        }
        if (above.isEmpty()) { return ""; }
        return "the header is on " + header.unit() + " " + header.number() + ", the " + header.unit()
                + "s above it are ignored: " + Row.shortened(String.join(" ⏎ ", above));
    }

    /** A name in a header without the blanks around it. */
    static String clean(String cell) {
        return cell.replaceAll("^[\\s\\p{Z}\\uFEFF]+|[\\s\\p{Z}]+$", "");
    }

    static boolean isUsual(String cell) {
        String name = english(clean(cell)).toLowerCase(Locale.ROOT).replaceAll("[\\s-]+", "_");
        return USUAL.contains(name) || USUAL.contains(name.replaceFirst("_?\\d$|_[a-z]$", "")); // answer_1, response_b
    }

    static boolean isList(String name) { return LISTS.contains(name.toLowerCase(Locale.ROOT)); }

    /** Whether cells are surely the header of a table: two of them are usual names, and none comes twice. */
    static boolean areHeader(List<String> cells) { return names(cells).filter(ColumnNames::isUsual).count() > 1; }

    /** Whether the first cells of a file may be its header: they all look like names, and one is usual. */
    static boolean mayBeHeader(List<String> cells) {
        return areHeader(cells) || names(cells).count() > 1 && names(cells).anyMatch(ColumnNames::isUsual)
                && names(cells).allMatch(name -> NAME.matcher(name).matches());
    }

    /** Whether cells can be names of any kind: there are several, and none is a sentence or a number. */
    static boolean mayBeNames(List<String> cells) {
        return names(cells).count() > 1 && names(cells)
                .allMatch(name -> !TEXT.matcher(name).find() && name.codePoints().anyMatch(Character::isLetter));
    }

    private static Stream<String> names(List<String> cells) {
        List<String> names = cells.stream().map(ColumnNames::clean).filter(cell -> !cell.isEmpty()).toList();
        return new HashSet<>(names).size() == names.size() ? names.stream() : Stream.empty();
    }
}
