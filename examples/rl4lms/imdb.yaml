# Positive continuations of film reviews. Rows: {"text": "I saw this film on a rainy day …"}
reward: "model(path=lvwerra/distilbert-imdb, label=POSITIVE, output=probability)"
prompt_tokens: 64
diversity: true
max_completion_length: 48
