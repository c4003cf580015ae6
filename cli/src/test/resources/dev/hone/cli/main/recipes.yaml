# Public recipes of other tools in a short form of our own: the keys by which they differ, and what they are in Hone's words.
# `given` is the file, `flags` a command line, `hone` the settings that mean the same, `refused` words of the answer.

# -------- alignment handbook --------

- name: Zephyr SFT, all weights
  command: sft
  given: {torch_dtype: bfloat16, attn_implementation: flash_attention_2, chat_template: "{{ messages }}", dataset_mixture: {datasets: [{id: org/chats, config: default, split: train_sft, columns: [messages], weight: 1.0}], test_split_size: 1000, seed: 0}, dataset_num_proc: 12, learning_rate: 2e-5, push_to_hub: true, hub_model_id: chat, report_to: [tensorboard, wandb]}
  hone: {dtype: bf16, chat_template: "{{ messages }}", data: "org/chats:train_sft", eval_split: 1000, load_best_model_at_end: false, learning_rate: 2e-5, report_to: [tensorboard, wandb]}
- name: a folder of a data set
  command: sft
  given: {datasets: [{path: org/chats, data_dir: harmless-base, split: test}, {path: json, data_dir: rows, data_files: a.jsonl}]}
  hone: {data: ["org/chats:harmless-base/test", "rows/a.jsonl"]}
- name: Zephyr SFT, QLoRA
  command: sft
  given: {use_peft: true, load_in_4bit: true, lora_r: 16, lora_alpha: 16, lora_target_modules: [q_proj, up_proj], optim: paged_adamw_32bit, report_to: [tensorboard]}
  hone: {train_mode: qlora, quantisation: nf4, double_quant: false, lora_r: 16, lora_alpha: 16, lora_target_modules: [q_proj, up_proj], optim: adamw, report_to: [tensorboard]}
- name: SmolLM SFT
  command: sft
  given: {dataset_mixture: {datasets: [{id: org/a, config: default, split: train_sft, weight: 1.0}, {id: org/b, config: default, split: train, weight: 0.2}], test_split_size: 0.05}, dataset_kwargs: {add_special_tokens: false}, evaluation_strategy: epoch}
  hone: {data: ["org/a:train_sft", "org/b:train(share=0.2)"], eval_split: 0.05, load_best_model_at_end: false, eval_strategy: epoch}
- name: SmolLM2 SFT
  command: sft
  given: {dataset_name: org/talk, dataset_config: all, max_seq_length: 8192, hub_strategy: every_save, push_to_hub: true}
  hone: {data: "org/talk:all/train", max_length: 8192}
- name: SmolLM3 SFT
  command: sft
  given: {model_revision: mid, dataset_mixture: {datasets: [{id: org/talk, config: SFT, split: x, columns: [messages, chat_template_kwargs], weight: 1}], seed: 0}, eos_token: "<|im_end|>", assistant_only_loss: true, packing: true, packing_strategy: ffd, ddp_timeout: 18000, lr_scheduler_type: cosine_with_min_lr, lr_scheduler_kwargs: {min_lr_rate: 0.1}}
  hone: {model: m@mid, data: "org/talk:SFT/x", assistant_only_loss: true, packing: true, packing_strategy: bfd, lr_scheduler_type: cosine_with_min_lr, lr_scheduler_kwargs: {min_lr_rate: 0.1}}
- name: Zephyr DPO, all weights
  command: dpo
  given: {dataset_mixture: {datasets: [{id: org/pairs, config: default, split: train_prefs, columns: [chosen, rejected]}], test_split_size: 2000}, beta: 0.01, max_prompt_length: 512, learning_rate: 5e-7}
  hone: {data: "org/pairs:train_prefs", eval_split: 2000, load_best_model_at_end: false, beta: 0.01, learning_rate: 5e-7}
- name: SmolLM2 DPO
  command: dpo
  given: {dataset_mixture: {datasets: [{id: org/pairs, split: train_prefs}, {id: org/pairs, split: test_prefs}]}, beta: 0.5, save_strategy: "no"}
  hone: {data: ["org/pairs:train_prefs", "org/pairs:test_prefs"], beta: 0.5, save_strategy: "no"}
- name: SmolLM3 APO
  command: dpo
  given: {loss_type: [apo_zero], beta: 0.05, precompute_ref_log_probs: false, use_liger_kernel: true}
  hone: {loss_type: [apo_zero], beta: 0.05}
- name: Zephyr DPO, QLoRA
  command: dpo
  given: {use_peft: true, load_in_4bit: true, lora_target_modules: [q_proj], dataset_mixer: {org/pairs: 1.0}, dataset_splits: [train_prefs, test_prefs], eval_strategy: steps, eval_steps: 100}
  hone: {train_mode: qlora, double_quant: false, lora_target_modules: [q_proj], data: "org/pairs:train_prefs", eval_data: "org/pairs:test_prefs", load_best_model_at_end: false, eval_strategy: steps, eval_steps: 100}
- name: Zephyr 141B ORPO
  command: orpo
  given: {chat_template: "{% for m in messages %}{% endfor %}", optim: adamw_bnb_8bit, lr_scheduler_type: inverse_sqrt, warmup_steps: 100, push_to_hub: true}
  hone: {chat_template: "{% for m in messages %}{% endfor %}", optim: adamw_bnb_8bit, lr_scheduler_type: inverse_sqrt, warmup_steps: 100}

# -------- open-r1, SimPO --------

- name: OpenR1-Distill-7B
  command: sft
  given: {dataset_name: org/thoughts, dataset_config: all, eos_token: "<|im_end|>", use_liger_kernel: true, max_grad_norm: 0.2}
  hone: {data: "org/thoughts:all/train", max_grad_norm: 0.2}
- name: Qwen2.5-1.5B GRPO demo
  command: grpo
  given: {dataset_prompt_column: problem, system_prompt: "Think first.", use_vllm: true, num_generations: 16, reward_funcs: [accuracy, format, tag_count], reward_weights: [1.0, 1.0, 1.0], overwrite_output_dir: true}
  hone: {prompt_field: problem, system_prompt: "Think first.", num_generations: 16, reward: ["numeric_match(fact=solution)", format_tags, tag_count], reward_weights: [1, 1, 1], overwrite: true}
- name: SimPO, Llama-3-8B-Instruct v2
  command: simpo
  given: {dataset_mixer: {org/pairs: 1.0}, dataset_splits: [train, test], preprocessing_num_workers: 12, beta: 10, gamma_beta_ratio: 0.3, evaluation_strategy: steps, report_to: [wandb]}
  hone: {data: "org/pairs:train", eval_data: "org/pairs:test", load_best_model_at_end: false, beta: 10, simpo_gamma: 3, eval_strategy: steps, report_to: [wandb]}

# -------- TRL's documentation and scripts --------

- {name: trl sft on texts, command: sft, flags: --dataset_name org/texts --model_name_or_path m, hone: {data: org/texts, learning_rate: 2e-5}}
- {name: "LoRA on q and v", command: sft, flags: "--use_peft --lora_target_modules q_proj v_proj", hone: {train_mode: lora, lora_target_modules: [q_proj, v_proj]}}
- {name: kto.py, command: kto, flags: --per_device_train_batch_size 16 --num_train_epochs 1 --warmup_steps 0.1 --use_peft --load_in_4bit --lora_target_modules all-linear, hone: {per_device_train_batch_size: 16, num_train_epochs: 1, warmup_steps: 0.1, train_mode: qlora, double_quant: false}}
- {name: prm.py, command: prm, flags: --num_train_epochs 1 --eval_strategy steps --eval_steps 50, hone: {num_train_epochs: 1, eval_strategy: steps, eval_steps: 50, learning_rate: 1e-5}}
- {name: reward_modeling.py, command: reward, flags: --learning_rate 1.0e-5 --max_length 2048, hone: {learning_rate: 1e-5, max_length: 2048}}
- {name: trl dpo, command: dpo, flags: "", hone: {learning_rate: 1e-6}}
- {name: trl kto, command: kto, flags: "", hone: {learning_rate: 1e-6}}
- {name: trl reward, command: reward, flags: "", hone: {learning_rate: 1e-4}}
- {name: trl grpo, command: grpo, flags: --reward_funcs accuracy_reward, hone: {learning_rate: 1e-6, max_completion_length: 512, reward: numeric_match(fact=solution)}}
- {name: trl rloo, command: rloo, flags: --reward_funcs think_format_reward, hone: {learning_rate: 1e-6, max_completion_length: 512, reward: think_format}}
- {name: ORPO, command: orpo, flags: --max_steps 10, hone: {learning_rate: 1e-6, max_steps: 10}}
- {name: online_dpo.py, command: online-dpo, flags: --reward_model_path r --warmup_steps 0.1, hone: {learning_rate: 5e-7, max_completion_length: 64, reward_model: r, warmup_steps: 0.1}}
- {name: SFT with QLoRA, command: sft, flags: --use_peft --load_in_4bit, hone: {train_mode: qlora, double_quant: false, lora_target_modules: PEFT}}
- {name: DPO with LoRA, command: dpo, flags: --use_peft --lora_r 32 --lora_alpha 16, hone: {train_mode: lora, lora_r: 32, lora_alpha: 16, lora_target_modules: PEFT}}
- {name: reward model with LoRA, command: reward, flags: --use_peft --lora_task_type SEQ_CLS, hone: {train_mode: lora, lora_target_modules: PEFT}}
- {name: gkd.py, command: gkd, flags: --teacher_model_name_or_path t --gradient_accumulation_steps 8, hone: {teacher_model: t, gradient_accumulation_steps: 8, learning_rate: 2e-5}}
- {name: ppo_tldr.py, command: ppo, flags: --model_name_or_path m --sft_model_path p --reward_model_path r --missing_eos_penalty 1.0 --stop_token eos --response_length 53, hone: {model: p, reward_model: r, missing_eos_penalty: 1, max_completion_length: 53, learning_rate: 3e-6, num_iterations: 4, temperature: 0.7, critic_init: policy, critic_learning_rate: 0, clip_critic_separately: false}}
- {name: bco.py, command: bco, flags: --no_remove_unused_columns --warmup_steps 0.1, hone: {warmup_steps: 0.1, learning_rate: 5e-7}}
- {name: cpo.py, command: cpo, flags: --no_remove_unused_columns --no_bf16, hone: {dtype: fp32, learning_rate: 1e-6}}
- {name: gspo.py, command: grpo, flags: "--importance_sampling_level sequence --epsilon 3e-4 --epsilon_high 4e-4 --beta 0.0 --use_peft --lora_target_modules q_proj, v_proj", hone: {importance_sampling_level: sequence, epsilon: 3e-4, epsilon_high: 4e-4, beta: 0, train_mode: lora, lora_target_modules: [q_proj, v_proj]}}
- {name: "mpo_vlm.py, on text", command: dpo, flags: "--loss_type sigmoid bco_pair sft --loss_weights 0.8 0.2 1.0 --use_peft --lora_target_modules down_proj, o_proj", hone: {loss_type: [sigmoid, bco_pair, sft], loss_weights: [0.8, 0.2, 1], train_mode: lora, lora_target_modules: [down_proj, o_proj]}}
- {name: four processes, command: sft, flags: --num_processes 4 --accelerate_config multi_gpu --gradient_accumulation_steps 2, hone: {gradient_accumulation_steps: 8}}

# -------- LLaMA-Factory --------

- name: Qwen3 LoRA SFT
  command: sft
  tool: LLaMA-Factory
  given: {stage: sft, do_train: true, finetuning_type: lora, lora_rank: 8, lora_target: all, dataset: "a.json,b.json", template: qwen3, cutoff_len: 2048, max_samples: 1000, plot_loss: true, learning_rate: 1e-4, bf16: true, resume_from_checkpoint: null}
  hone: {data: ["a.json(size=1000)", "b.json(size=1000)"], train_mode: lora, lora_r: 8, lora_alpha: 16, lora_dropout: 0, max_length: 2048, learning_rate: 1e-4, dtype: bf16}
- name: Qwen3 LoRA KTO
  command: kto
  tool: LLaMA-Factory
  given: {stage: kto, finetuning_type: lora, lora_rank: 8, lora_target: "q_proj,v_proj", pref_beta: 0.1, learning_rate: 5e-6, warmup_ratio: 0.1}
  hone: {train_mode: lora, lora_r: 8, lora_alpha: 16, lora_dropout: 0, lora_target_modules: [q_proj, v_proj], max_length: 2048, beta: 0.1, learning_rate: 5e-6, warmup_ratio: 0.1}
- name: Qwen3 LoRA reward model
  command: reward
  tool: LLaMA-Factory
  given: {stage: rm, finetuning_type: lora, cutoff_len: 512, val_size: 0.1}
  hone: {train_mode: lora, lora_r: 8, lora_alpha: 16, lora_dropout: 0, max_length: 512, learning_rate: 5e-5, eval_split: 0.1, load_best_model_at_end: false}

# -------- axolotl --------

- name: Llama-3.2-1B LoRA
  command: sft
  tool: axolotl
  given: {base_model: m, datasets: [{path: org/alpaca, type: alpaca}], val_set_size: 0.1, adapter: lora, lora_r: 16, lora_alpha: 32, lora_target_linear: true, sequence_len: 2048, sample_packing: true, micro_batch_size: 2, num_epochs: 1, optimizer: adamw_8bit, lr_scheduler: cosine, bf16: auto, evals_per_epoch: 4, saves_per_epoch: 1, special_tokens: {pad_token: x}, wandb_project: null}
  hone: {data: org/alpaca, eval_split: 0.1, load_best_model_at_end: false, train_mode: lora, lora_r: 16, lora_alpha: 32, max_length: 2048, packing: true, per_device_train_batch_size: 2, num_train_epochs: 1, optim: adamw_8bit, lr_scheduler_type: cosine, eval_strategy: steps, eval_steps: 0.25, save_strategy: epoch}
- name: Mistral DPO QLoRA
  command: dpo
  tool: axolotl
  given: {base_model: m, rl: dpo, rl_beta: 0.2, datasets: [{path: org/pairs, split: test, type: chatml.intel}], load_in_4bit: true, adapter: qlora, lora_target_linear: true, micro_batch_size: 4, num_epochs: 2, learning_rate: 2e-4, chat_template: chatml}
  hone: {data: "org/pairs:test", beta: 0.2, train_mode: qlora, max_length: 512, per_device_train_batch_size: 4, num_train_epochs: 2, learning_rate: 2e-4, lr_scheduler_type: cosine, chat_template: chatml}
- name: Qwen2 PRM
  command: prm
  tool: axolotl
  given: {base_model: m, process_reward_model: true, num_labels: 2, datasets: [{path: org/steps, type: stepwise_supervised, step_separator: "|", max_completion_length: 1024, train_on_last_step_only: false}], sequence_len: 8192, micro_batch_size: 8, num_epochs: 1, learning_rate: 1e-4}
  hone: {data: org/steps, step_separator: "|", max_length: 8192, per_device_train_batch_size: 8, num_train_epochs: 1, learning_rate: 1e-4, lr_scheduler_type: cosine}

# -------- OpenRLHF --------

- name: train_sft.sh
  command: sft
  tool: OpenRLHF
  flags: openrlhf.cli.train_sft --data.max_len 1024 --data.dataset org/qa --data.input_key question --data.output_key response --train.batch_size 64 --train.micro_batch_size 2 --data.max_samples 500 --model.model_name_or_path m --ds.zero_stage 2 --train.max_epochs 1 --ds.param_dtype bf16 --adam.lr 5e-6 --ds.packing_samples
  hone: {data: "org/qa(size=500)", prompt_field: question, completion_field: response, chat_template: none, max_length: 1024, per_device_train_batch_size: 64, sharding: zero2, num_train_epochs: 1, dtype: bf16, learning_rate: 5e-6, lr_scheduler_type: cosine_with_min_lr, lr_scheduler_kwargs: {min_lr_rate: 0.1}, warmup_ratio: 0.03, adam_beta2: 0.95}
- name: train_sft with flat names
  command: sft
  tool: OpenRLHF
  flags: openrlhf.cli.train_sft --max_len 1024 --dataset org/qa --input_key messages --apply_chat_template --train_batch_size 64 --pretrain m --zero_stage 3 --max_epochs 1 --bf16 --learning_rate 5e-6 --gradient_checkpointing
  hone: {data: org/qa, messages_field: messages, max_length: 1024, per_device_train_batch_size: 64, sharding: zero3, num_train_epochs: 1, dtype: bf16, learning_rate: 5e-6, gradient_checkpointing: "true", lr_scheduler_type: cosine_with_min_lr, lr_scheduler_kwargs: {min_lr_rate: 0.1}, warmup_ratio: 0.03, adam_beta2: 0.95}

# -------- others --------

- name: RL4LMs, PPO on IMDB
  command: ppo
  given: {tokenizer: {model_name: m}, reward_fn: {id: learned}, datapool: {id: imdb}, env: {n_envs: 1}, alg: {id: ppo}, train_evaluation: {n_iters: 1}}
  refused: "`hone ppo` learns from the same tasks"
- name: trlX, test_config.yml
  command: ppo
  given: {train: {seq_length: 64}, tokenizer: {tokenizer_path: m}, optimizer: {name: adamw}, scheduler: {name: cosine}, method: {name: PPOConfig}}
  refused: "write seq_length as max_length"
