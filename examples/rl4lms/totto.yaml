# A sentence about the highlighted cells of a table, in ToTTo's form
reward: parent
metrics: [bleu, meteor_wordnet, rouge_1, rouge_2, rouge_l]
answer_field: sentence_annotations
diversity: true
max_completion_length: 50
