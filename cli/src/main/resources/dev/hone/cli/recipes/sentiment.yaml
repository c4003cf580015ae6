# GPT-2 learns to continue the first words of film reviews in a positive way.
# After TRL's gpt2-sentiment notebook. This size trains an adapter on distilgpt2.
out: runs/sentiment
model: distilbert/distilgpt2
chat_template: none
dataset_text_field: text
prompt_tokens: 5                  # the prompt is the beginning of a review
max_completion_length: 16
temperature: 1
reward_model: distilbert/distilbert-base-uncased-finetuned-sst-2-english
reward_label: POSITIVE            # the reward is the logit of this label
stages:
  - command: ppo
    data: stanfordnlp/imdb:plain_text/train
    min_new_tokens: 16
    train_mode: lora
    critic: shared                # a value head on the policy, instead of a second model
    value_head_init: zero         # a random head would start with large values on GPT-2
    per_device_train_batch_size: 16
    num_mini_batches: 2           # 32 completions make two steps
    max_steps: 32
    learning_rate: 1.5e-3
    lr_scheduler_type: constant
    kl_coef: 0.1                  # lower values give more reward and stranger text
    logging_steps: 2
  - command: evaluate             # beside the model before training
    data: stanfordnlp/imdb:plain_text/test(size=128)
    diversity: true
