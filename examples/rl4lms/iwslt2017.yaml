# Translation from English to German
metrics: [meteor_wordnet, rouge_1, rouge_2, rouge_l, rouge_lsum, bleu_rl4lms, bleu, ter, chrf]
diversity: true
max_completion_length: 128
