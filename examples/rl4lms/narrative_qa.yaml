# Questions about a story
metrics: [meteor_wordnet, rouge_1, rouge_2, rouge_l, rouge_lsum, rouge_l_max, bleu_rl4lms]
diversity: true
max_completion_length: 50
