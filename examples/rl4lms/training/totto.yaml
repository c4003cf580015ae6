# A sentence about the highlighted cells of a table. Rows: {"prompt": "<page_title> Lena Okafor </page_title> <table> …", "references": ["In 2014, Okafor played Dr. Hale."]}
model: google-t5/t5-base
reward: "text_metric(metric=meteor_wordnet, fact=references)"
learning_rate: 2e-6
per_device_train_batch_size: 16
num_mini_batches: 4
max_length: 512
max_completion_length: 50
min_new_tokens: 10
kl_coef: 0.001
kl_target: 100
max_steps: 2000
num_iterations: 5
gamma: 0.99
lam: 0.95
vf_coef: 0.5
max_grad_norm: 0.5
lr_scheduler_type: constant
temperature: 1
