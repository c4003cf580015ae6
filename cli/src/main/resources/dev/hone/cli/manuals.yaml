# Texts of hone help, by command. Commands that share a page have their name in place of {name}.

help:
  summary: this page; hone help COMMAND describes a command and its settings
  usage: '[COMMAND] [--all]'
  # hone help prints the overview, which fits a terminal of 80 by 24. With --all, it prints the purpose.
  overview: |
    hone: fine-tuning and reinforcement learning of language models on the JVM

    Usage: hone COMMAND [config.yaml] [--key value …]

      quickstart  train a toy model in two minutes and chat with it
      data        check a data file and show how Hone reads it
      train       train on your data; Hone chooses the method and the settings
      rlhf        learn from people's ratings: SFT, reward model, then RL
      annotate    rate answers in the browser, or compare two models blindly
      board       start and watch runs in the browser
      evaluate    measure a model on questions, or compare two models
      chat        talk to a model in the terminal
      score       classify or score the texts of a file
      serve       offer a model over OpenAI's HTTP interface
      export      write a model for Ollama, llama.cpp or ONNX Runtime
      doctor      check this machine

    Example: hone train --model sentence-transformers/all-MiniLM-L6-v2 \
                 --data examples/faq.csv --out runs/faq

    hone help COMMAND explains a command. hone help --all lists all commands,
    including single methods such as sft, dpo, ppo and grpo.
  purpose: |
    hone: fine-tuning and reinforcement learning of language models on the JVM

    Usage: hone COMMAND [config.yaml] [--key value …]

    {commands}

    An experimental method has tests of its loss, but no measured learning result and no test of its optimum.

    Every setting is a flag (--max_length 512) and a key of the YAML file (max_length: 512). Flags override the
    file. --config a.yaml b.yaml defaults lora reads several files, and blocks of keys inside them; later ones
    override earlier ones.
    The main file or folder of a command needs no flag: hone data rows.jsonl, hone chat runs/first/model.
    Models are folders in Hugging Face format (config.json, *.safetensors, tokenizer.json) or names on the hub:
    org/name, org/name@revision. Data sets are files, folders, or names on the hub: org/name, org/name:split.
    Downloads are cached in HF_HOME, where other tools find them too.

    Results go to standard output, all other messages to standard error. Exit codes: 0 success, 1 a failure
    inside Hone, 2 a mistake in the command, its settings or its files, 3 a run that exceeded kl_limit, 5 a run
    that waits for ratings, 130 stopped with Ctrl-C.

    Environment variables: HONE_JAVA_HOME (JDK), HONE_HEAP (Java heap, such as 4g), HONE_JAVA_OPTS (other JVM
    options), HONE_BUILD_OPTS (Maven options of the build, such as -Pcuda), HONE_DEBUG=1 (stack traces of all
    errors), HONE_CLASSPATH (jars with plug-ins, docs/java.md), HF_HOME, HF_TOKEN, HF_HUB_OFFLINE and others for the
    hub (docs/data.md#the-hub).
  examples: []
  # Sections of the command list; other commands follow under "Other".
  sections:
    Start: [quickstart, train, rlhf, data]
    Models: [chat, generate, serve, score, evaluate, benchmark, compare, ratings, audit, merge, export, push, new]
    Runs: [board, launch, pipeline, recipe, sweep, plan]
    Fine-tuning and distillation: [sft, gkd, sdft, opd, minillm, gold]
    Preference optimisation: [dpo, cpo, simpo, cpo-simpo, orpo, kto, bco, tpo]
    Reinforcement learning: [ppo, ppo-lag, nlpo, grpo, sdpo, target-po, flowrl, a2po, gmpo, rloo, reinforce, reinforce++,
                             a2c, trpo, raft, rft, online-dpo, xpo, nash-md, ilql]
    Reward models: [reward, reward-tokens, reward-ranked, reward-regression, reward-bins, cost, prm, gate, label, annotate]

quickstart:
  summary: train a small model in a few minutes and chat with it
  usage: '[--out DIR]'
  purpose: |
    Takes a small model that is included in Hone and trains it in four stages: demonstrations (SFT), a rule as
    reward (GRPO), preferences (DPO) and a reward model (RLHF). After each stage the model answers 300 questions
    that are not in the training data. The result is a table, report.html and, on a terminal, a chat. You need
    neither a network nor data. The stages are ordinary commands: quickstart.yaml in the folder has their
    settings. Ctrl-C stops after the current step; run the same command again to continue.
  examples:
    - hone quickstart
    - hone quickstart --out first --seed 3
    - hone quickstart --from_scratch

sft:
  summary: supervised fine-tuning on demonstrations
  usage: '[config.yaml] --model DIR --data FILE --out DIR [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    Trains the model on the replies, completions or texts in the data. The run's folder contains the model (a
    Hugging Face folder with tokenizer and chat template), checkpoints, metrics.jsonl, TensorBoard events and
    report.html. Ctrl-C ends the run after the current step with a checkpoint. --resume continues from it with
    exactly the same result as an uninterrupted run. Check the data with hone data first.
  examples:
    - hone sft --model models/base --data train.jsonl --out runs/chat
    - hone sft --model models/base --data train.jsonl --out runs/chat --learning_rate 1e-4 --packing --eval_split 0.05
    - hone sft --model models/base --data train.jsonl --out runs/chat --train_mode lora --learning_rate 2e-4
    - hone sft --model models/base --data train.jsonl --out runs/chat --resume

gkd:
  summary: "distillation: learn the token probabilities of a teacher"
  usage: '[config.yaml] --model STUDENT --teacher_model DIR --data FILE --out DIR [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    Trains the student to predict the teacher's token probabilities over the whole vocabulary (generalised
    knowledge distillation). The completions come from the data, from the student or from the teacher;
    docs/training.md#distillation compares these options. The data has the format of hone sft. Output files and --resume
    are the same as for hone sft.
  examples:
    - hone gkd --model models/base --teacher_model models/large --data train.jsonl --out runs/student
    - hone gkd --model models/base --teacher_model models/large --data train.jsonl --out runs/student --lmbda 0 --beta 0

sdft:
  summary: "self-distillation: the model teaches itself with a hint in its prompt"
  usage: '[config.yaml] --model DIR --data FILE --privileged_context COLUMN --out DIR --lmbda 1 [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    The teacher is the initial model with an additional column in its prompt, such as the solution. The student
    does not see this column. The model forgets less than with hone sft on the same completions. See
    docs/training.md#distillation.
  examples:
    - hone sdft --model models/base --data train.jsonl --out runs/self --privileged_context completion --lmbda 1 --train_mode lora

opd:
  summary: "on-policy distillation: a teacher's log-probs reward the student's tokens"
  usage: '[config.yaml] --model STUDENT --teacher_model DIR --data FILE --out DIR --lmbda 1 [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    The student completes the prompts in the data. The reward of each token is the teacher's log-prob minus the
    student's; no other tokens are compared. See docs/training.md#distillation.
  examples:
    - hone opd --model models/small --teacher_model models/large --data train.jsonl --out runs/student --lmbda 1

minillm:
  summary: on-policy distillation with the reverse KL divergence
  usage: '[config.yaml] --model STUDENT --teacher_model DIR --data FILE --out DIR --lmbda 1 [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    Like hone gkd with beta 1, with an additional reward for each token: how likely the teacher finds the rest
    of the student's completion after it. See docs/training.md#distillation.
  examples:
    - hone minillm --model models/small --teacher_model models/large --data train.jsonl --out runs/student --lmbda 1

gold:
  summary: distillation from a teacher with a different tokenizer
  usage: '[config.yaml] --model STUDENT --teacher_model DIR --data FILE --out DIR [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    Like hone gkd, for a teacher from another model family. Both models read the same text with their own
    tokenizers. At the positions where both split the text, their sorted token probabilities are compared. See
    docs/training.md#distillation.
  examples:
    - hone gold --model models/small --teacher_model models/other --data train.jsonl --out runs/student
    - hone gold --model models/small --teacher_model models/other --data train.jsonl --out runs/student --uld_use_hybrid_loss

labelled:
  usage: '[config.yaml] --model DIR --data FILE --out DIR [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    docs/data.md has other data formats, docs/objectives/{name}.md the formula and all settings of the method.
    Output files and --resume are the same as for hone sft. Check the data with hone data first.
  examples:
    - hone {name} --model models/chat --data {data}.jsonl --out runs/{name}
    - hone {name} --model models/chat --data {data}.jsonl --out runs/{name} --learning_rate 1e-6 --eval_split 0.1

rewarded:
  usage: '[config.yaml] --model DIR --data PROMPTS --out DIR --reward NAMES [--key value …]'
  purpose: |
    {use}

    A row of the data: {row}

    The model completes the prompts, rewards score the completions, and the model learns from the scores. A
    reward is a rule (docs/rewards.md), a reward model, an HTTP service, or a weighted sum of several. Rewards can
    read the other columns of a row, such as a reference answer. docs/objectives/{name}.md has the formula and all
    settings of the method. The output files are those of hone sft and rollouts.jsonl.
  examples:
    - hone {name} --model models/chat --data questions.jsonl --out runs/{name} --reward numeric_match{flags}
    - hone {name} --model models/chat --data questions.jsonl --out runs/{name} --reward_model runs/reward/model{flags}

plug-in:
  usage: '[config.yaml] --model DIR --data FILE --out DIR [--key value …]'
  purpose: |
    Trains with the objective of a plug-in (docs/java.md). Output files and --resume are the same as for hone sft.
  examples:
    - hone {name} --model models/chat --data rows.jsonl --out runs/{name}

train:
  summary: choose the training method from the data and settings, and train
  usage: '[config.yaml] --model DIR --data FILE --out DIR [--reward NAMES] [--teacher_model DIR] [--key value …]'
  purpose: |
    Give a model, a data file and a new folder. The columns of the data decide the method:

      questions with answers, or plain texts    sft
      texts with classes; a FAQ for an encoder  a classifier (reward-bins)
      a better and a worse answer               dpo
      answers labelled good or bad, or scored   kto, ilql
      prompts, with --reward or --reward_model  grpo
      prompts, with --teacher_model or hints    gkd, gold, sdft

    Hone prints the equivalent command and the expected time before it loads the model. You can also give every
    setting of that method. The run ends with a verdict and with report.html. docs/training.md#settings has the rules.
  main_settings:
    Required: [model, data, out]
    Often needed: [eval_data, prompt_field, completion_field, reward, time_budget, resume, overwrite]
    Hone chooses these from the model and the data, unless you set them:
      [learning_rate, num_train_epochs, per_device_train_batch_size, max_length, eval_split]
  examples:
    - hone train --model models/base --data train.jsonl --out runs/first
    - hone train --model models/chat --data pairs.jsonl --out runs/liked --eval_split 0.1
    - hone train --model models/chat --data questions.jsonl --out runs/right --reward numeric_match

rlhf:
  summary: "learn from people's preferences: SFT, a reward model and reinforcement learning"
  usage: --model DIR (--preferences FILE | --prompts FILE (--rater RATER | --guidelines FILE)) --out DIR [--key value …]
  purpose: |
    Trains three stages. SFT learns the demonstrations, and then the preferred answers. A reward model learns the pairs. It
    is tested on held-out pairs and on spoiled answers. The policy then learns from this reward. All stages hold out the
    same prompts. A comparison of your model and the trained ones chooses DIR/model. For a small model and short English
    pairs, the reward model starts from an encoder that Hone downloads; --reward_from_sft prevents that.

    With --rater, people, a judge or another reward rate the model's own answers to --prompts, and judge the comparison.
    In a terminal, --rater people serves the annotation page, and continues after the last rating.
    --host opens it to your team, and --resume --enough_ratings trains with the ratings so far.
    --skip sft keeps your model, --reward_model replaces the stage reward, and --reward adds a rule.

    With --guidelines FILE, the model learns a Markdown list of rules. A --teacher writes the first replies, the --rater
    checks each guideline, and the result is a table of them: docs/guidelines.md.

    If the preferences have safety labels, a cost model learns them, and ppo-lag limits the cost of the policy's answers.

    The settings of each stage are chosen as by hone train, and written into DIR/pipeline.yaml, which you can edit.
    --key value sets a key in all stages, --STAGE.key value in one; hone help STAGE lists the keys.
    --system_prompt TEXT gives the model your instructions in all stages. docs/rlhf.md has the details.
  examples:
    - hone rlhf --model models/base --preferences pairs.jsonl --out runs/rlhf
    - hone rlhf --model models/base --prompts prompts.txt --rater people --rounds 2 --out runs/rlhf
    - hone rlhf --model models/chat --prompts prompts.jsonl --guidelines rules.md --rater http://127.0.0.1:8080/v1 --out runs/shop
    - hone rlhf --model models/base --preferences ratings.jsonl --demonstrations answers.jsonl --out runs/rlhf
    - hone rlhf --model models/base --preferences pairs.jsonl --out runs/rlhf --method ppo --ppo.max_steps 100

launch:
  summary: train on several devices of this host, or on parts of its processor
  usage: '--devices N [--max_restarts N] METHOD [config.yaml] [--key value …]'
  purpose: |
    Starts one rank per device. The ranks compute each training step together, with the same result as a single
    device, for every method. Flags after METHOD are those of the method. There is one progress line and one run
    folder; the logs of the other ranks are next to it, in OUT-rank-1.log and so on. If a rank fails, all ranks
    stop; with --max_restarts they continue from the last checkpoint. Ctrl-C ends the run after the current step
    with a checkpoint. docs/gpu.md#several-devices describes training on several hosts.
  examples:
    - hone launch --devices 4 sft --model models/base --data train.jsonl --out runs/chat
    - hone launch --devices 4 ppo ppo.yaml --sharding zero3 --tensor_parallel_size 4
    - hone launch --devices 2 --max_restarts 3 dpo --model models/chat --data pairs.jsonl --out runs/dpo --save_steps 50

gate:
  summary: stop if a reward model orders too few pairs correctly
  usage: '--reward_model DIR --data PAIRS [--gate_accuracy SHARE] [--key value …]'
  purpose: |
    Scores preference pairs with a reward model and reports its accuracy, next to the accuracy of two rules that do
    not read the text (always the longer completion, always the first). The command fails if the accuracy is below
    gate_accuracy. Use pairs that the reward model was not trained on.

    It also spoils the chosen completions: it repeats or appends a sentence, cuts them, or swaps them between prompts.
    If one kind wins significantly more than half, the command warns, or fails with --fail_if_exploitable true.

    With --cost_model and --safety_data, it also tests a cost model, and prints a threshold for hone ppo-lag.
  examples:
    - hone gate --reward_model runs/reward/model --data held-out-pairs.jsonl --gate_accuracy 0.65

evaluate:
  summary: ask a model questions, score the answers, and compare them with another model's
  usage: '--model DIR [--before DIR | --earlier DIR] --data QUESTIONS --out DIR [--reward NAMES] [--key value …]'
  purpose: |
    Scores the answers by the rewards of docs/rewards.md and by text metrics. Each score has a 95 % interval. With
    before (another model) or earlier (the folder of an earlier evaluation) it reports whether the model became
    better or worse. If it finds no difference, it estimates how many questions are needed to detect one. With
    min_score or fail_if_worse, a failed check gives exit code 2. Writes evaluation.json, answers.jsonl and
    report.html. Without a reward or a metric, it compares the answers with the expected ones. See docs/evaluation.md.
    --guidelines FILE adds a table of the kept guidelines. With --url instead of a model folder, it tests a server.
  examples:
    - hone evaluate --model runs/bot/model --data questions.jsonl --reward exact_match --min_score exact_match=0.8 --out runs/eval
    - hone evaluate --model runs/ppo/model --before runs/chat/model --data held-out.jsonl --reward_model runs/reward/model --out runs/eval

compare:
  summary: rank several models by their evaluations
  usage: '--runs DIR,DIR,… [--page FILE]'
  purpose: |
    Reads the results of hone evaluate for the same questions and prints a table with 95 % intervals. The rating is
    that of Bradley and Terry: on each question, the answer with the higher reward wins. An evaluation with
    --before counts as two models.

    This command runs no model. In hone annotate --before, people compare two models. The stage compare chooses the
    result of hone rlhf.
  examples:
    - hone compare --runs runs/eval-base,runs/eval-sft,runs/eval-dpo --page comparison.html

ratings:
  summary: compare the versions of a service's models by their users' ratings
  usage: 'FOLDER [--json true]'
  purpose: |
    Reads the folder of a recorder, also while the service runs. For each version of a model, it prints the share of
    good ratings. It then says whether a version is rated better or worse than the one that served beside it. The
    95 % intervals stay valid however often you look. Versions that did not serve at the same time get a warning.
    docs/feedback.md#do-users-prefer-the-new-model shows how a service divides its requests between two versions.
    For the folder of a blind comparison, it prints wins, ties, losses and an interval.
    The flag --ratings of hone rlhf is unrelated: it limits the number of rated answers.
  examples:
    - hone ratings feedback

audit:
  summary: let people check 30 decisions of the rater of guidelines
  usage: 'FOLDER [--key value …]'
  purpose: |
    Serves a page with 30 answers of a run or an evaluation. People say whether each one keeps a guideline, without
    seeing the rater's decision. The rater has called half of them broken, if there are enough. After Ctrl-C, the
    command prints the agreement, and the rater's reasons where people differ. Repeat it to continue.
  examples:
    - hone audit runs/shop

benchmark:
  summary: run MMLU, ARC, HellaSwag, GSM8K, IFEval and other public benchmarks
  usage: '--model DIR [--before DIR] --data FILES [--shots N --shot_data FILES] [--key value …]'
  purpose: |
    Reads the files of a benchmark as they are published; it is recognised by its columns. Prompts and scores follow
    lm-evaluation-harness; docs/evaluation.md lists the differences. Each score has a 95 % interval, and before
    compares another model on the same questions. No data comes with hone.
  examples:
    - hone benchmark --model models/chat --data mmlu/test --shots 5 --shot_data mmlu/dev
    - hone benchmark --model runs/sft/model --before models/base --data gsm8k/test.jsonl --shots 5 --shot_data gsm8k/train.jsonl

pipeline:
  summary: run several commands in order, from one file
  usage: FILE [--resume] [--key value …]
  purpose: |
    Runs the stages of a YAML file, for example fine-tuning, a reward model, a test of this reward model (gate),
    reinforcement learning and an evaluation. The settings and data of all stages are checked before the first one
    starts. --key value overrides the file in all stages, --STAGE.key value in one. A finished stage runs again only
    if a change affects its result; with --resume, that needs --overwrite. Ctrl-C ends the current stage with a
    checkpoint. docs/training.md#pipelines describes the file.
  examples:
    - hone pipeline examples/pipeline.yaml
    - hone pipeline examples/pipeline.yaml --resume
    - hone pipeline examples/pipeline.yaml --from dpo

recipe:
  summary: run a classic RLHF recipe on a published model, or list the recipes
  usage: '[NAME] [--size paper] [--key value …]'
  purpose: |
    Writes a commented pipeline file into the current folder and runs it. Models come from the hub, and data from its authors.
    Each recipe ends with an evaluation before and after training, and a report. The flags of hone pipeline apply:
    --key value overrides the file in all stages, --STAGE.key value in one. An existing file is never overwritten.
    See docs/rlhf.md#recipes.
  examples:
    - hone recipe
    - hone recipe sentiment
    - hone recipe hh-rlhf --size paper --write_only

sweep:
  summary: try several settings of a training run and keep the best model
  usage: 'METHOD [config.yaml] --KEY LOW..HIGH[:log] | VALUE,VALUE… [--key value …]'
  purpose: |
    Runs one training per combination of the swept settings. Give a range (1e-5..1e-3:log samples evenly on a
    log scale) or a list (8,16,32). After each part of the run only the best third continues, from its
    checkpoints; with --reduction_factor 1 all trials run to the end. The output is a table, a page with all
    curves, the best model and its command. Ctrl-C stops the sweep and --resume continues it. In a YAML file,
    command: names the method. See docs/training.md#pipelines.
  examples:
    - hone sweep sft --model models/base --data train.jsonl --eval_split 0.1 --out runs/sweep --learning_rate 1e-5..1e-3:log
    - hone sweep dpo --model models/chat --data pairs.jsonl --eval_split 0.1 --out runs/sweep --beta 0.05,0.1,0.3
    - hone sweep sweep.yaml --resume

data:
  summary: show how a training run reads data files, and warn of problems
  usage: FILE… [--model DIR] [--kind KIND] [--key value …]
  purpose: |
    Reads the files like a training run. Prints the detected columns, row counts, a histogram of row lengths,
    the share of rows that teach the model to stop, and a few rows token by token with the trained tokens marked.
    Warns if the loss covers no tokens or the wrong ones. Without a model, it checks only rows and columns.
    Options after a file set the part that an epoch uses: 'b.jsonl(share=0.2)', size=1000, weight=2,
    priority=COLUMN.
    The default is what hone train reads. --kind chooses: demonstrations, preferences (pairs), judged (labelled
    good or bad), ranked (lists in order), graded (scores or classes), safety (safety pairs), steps (labelled
    solution steps) or prompts.
  examples:
    - hone data train.jsonl --model models/base
    - hone data 'chats/*.parquet' --model models/base --max_length 2048 --packing
    - hone data dialogues.jsonl.gz --model models/base --dialogue_format hh --chat_template chatml
    - hone data pairs.jsonl --model models/base --kind judged
    - hone data chats.jsonl 'maths.jsonl(share=0.2)' --model models/base

generate:
  summary: complete prompts
  usage: '--model DIR --prompt TEXT | --data FILE [--key value …]'
  purpose: |
    Completes one prompt, or many prompts from a file. Prompts go through the model's chat template if it has one;
    with --chat_template none they are continued as plain text. A text file has one prompt per line. Each prompt is
    printed above its completion.
    With --out FILE or --json, each completion is a JSON object: prompt; row and sample, numbered from 0;
    completion; stop (end_token, stop_string, complete or length); token_count; token_ids; logprobs, in nats, of
    the distribution that was sampled from; policy_logprobs, in nats, of the model at the given temperature.
    With --choices, each completion is one of the given texts. With --reward, only the best completion of a prompt is
    written; with --pairs, the best and the worst, for hone dpo. --draft_model turns on speculative decoding.
    Models from hone ilql also use their Q heads; --ilql_beta is the weight, or a list of weights to compare. Models
    trained with --properties accept requests such as --properties quality=0.9,length=3.
    With --url, a model on an OpenAI-compatible server answers; hone generate --url URL --help lists those settings.
  examples:
    - hone generate --model runs/chat/model --prompt 'What is the capital of France?'
    - hone generate --model models/base --prompt 'Once upon a time' --chat_template none --temperature 0.8
    - hone generate --model runs/chat/model --prompt 'Is it raining?' --choices Yes,No --temperature 1
    - hone generate --model runs/chat/model --data questions.txt --out answers.jsonl
    - hone generate --model runs/chat/model --data questions.jsonl --num_return_sequences 4 --temperature 1 --json

episodes:
  summary: play an environment with tools and keep the good episodes as training data
  usage: '--model DIR --environment NAME --data FILE --out FILE [--key value …]'
  purpose: |
    Plays several episodes of each task in an environment, as the training with hone grpo does. Episodes with a reward
    of at least --min_reward become rows of --out: the whole conversation with its tool calls, the tools and the reward.
    hone sft trains on this file. --max_new_tokens limits the whole episode with its tool results.
  examples:
    - hone episodes --model runs/chat/model --environment Stock.java --data tasks.jsonl --out good.jsonl --temperature 1
    - hone episodes --model runs/tools/model --environment ws://localhost:8000 --data tasks.jsonl --out good.jsonl

chat:
  summary: chat with a model in the terminal
  usage: '--model DIR [--key value …]'
  purpose: |
    Reads your messages line by line and prints the replies while they are generated. The model sees the whole chat
    through its chat template; without a template, each line is continued separately. /help lists the commands
    (/retry, /temperature, /top_p, /reset, /system, /image, /save, /quit). Ctrl-C stops a reply, Ctrl-D ends the chat.
    If standard input is not a terminal, each line is a message and only the replies are printed.
  examples:
    - hone chat --model runs/chat/model
    - hone chat --model runs/chat/model --system 'Answer briefly.' --temperature 0.7
    - hone chat --model runs/asked/model --properties quality=0.9,length=3
    - hone chat --url http://127.0.0.1:8000/v1

serve:
  summary: serve models over HTTP, with an OpenAI-compatible API
  usage: '--model DIR [--key value …]'
  purpose: |
    Answers chat, response and completion requests at http://127.0.0.1:8000/v1 until Ctrl-C: streaming, tools, replies
    in a JSON schema, log-probs. Reward models and classifiers answer at /v1/score, /v1/rerank and /classify. LoRA
    adapters are served with their base model under their own names. By default only programs on this machine can
    connect. For others set --host, and a key in the environment variable HONE_API_KEY. Fine-tuning jobs and new
    weights then need another key, in HONE_TRAINING_KEY. Behind a proxy, set --public_url.
  examples:
    - hone serve --model runs/chat/model
    - hone serve --model models/base --adapters sql=runs/sql/model,brief=runs/brief/model --port 8080

annotate:
  summary: rank, write and label answers in the browser
  usage: '--data FILE [--model DIR [--before DIR]] [--out DIR] [--key value …]'
  purpose: |
    Opens a page on which people rank answers, write better ones, or label them with yes and no or on a scale. The
    answers are in the data, or --model writes them. Answers are anonymous and shuffled for each annotator.
    Everything works with the keyboard. Annotations are on disk before the next record appears; the same command
    continues. The folder has the rows that training reads: pairs.jsonl, rankings.jsonl, demonstrations.jsonl,
    labels.jsonl or scores.jsonl, and Open-Assistant's message trees in trees.jsonl.
    With --before people compare two models blindly. The command ends with wins, ties, losses and an interval.
    With --task tree people write prompts and continue each other's conversations.
    With --task review people accept or reject the corrections in a recorder's folder, or choose the class.
    With --train dpo the model trains after every 200 annotations and writes the next answers.
  examples:
    - hone annotate --data prompts.txt --model runs/chat/model --out annotations/first
    - hone annotate --data prompts.txt --model runs/chat/model --before models/base --out annotations/blind
    - hone annotate --data answers.jsonl --guidelines guidelines.txt --annotators_per_record 2
    - hone annotate --data answers.jsonl --task scale --question 'How polite is this answer?'
    - hone annotate --data prompts.txt --model runs/chat/model --out annotations/loop --train dpo
    - hone annotate --data feedback --task review

board:
  summary: watch, compare and start runs in the browser
  usage: '[FOLDER] [--key value …]'
  purpose: |
    Shows all runs in a folder and its subfolders: live curves, completions with their rewards, warnings, memory, and
    the settings in which runs differ. A form starts new runs and shows the command line for the same run. Each run is
    a separate process. Ctrl-C stops the board; the runs that it started end after their current step with a
    checkpoint. You can chat with a finished run next to its base model. Another view shows the result of hone ratings.
    Open the link that the command prints. The board's key starts commands, so raters get a link of their own.
  examples:
    - hone board
    - hone board runs/experiments --port 8080

label:
  summary: label answers with a chat model, or let it write dialogues
  usage: --data FILE --judge 'judge(url=URL)' [--out FILE]
  purpose: |
    Asks a chat model behind any OpenAI-compatible endpoint about the answers in a data set. A single answer gets a
    score from 0 to 1, two answers become chosen and rejected, more get scores. With mode=pairs the model compares
    two answers at a time, in both orders. Each row names the model that labelled it. If the data has labels, the
    summary reports how often the model agrees with them, beside the longer answer.
    mode=pairs joins rows that have the same prompt and one answer each. --reward labels with any other reward.
    With --dialogues N the model writes N new dialogues on tasks like those in the data.
    With --reword N it writes N copies of each row, with the first request in other words.
    Replies are stored beside --out, so a repeated command continues. docs/rewards.md describes judge(…).
  examples:
    - hone label --data answers.jsonl --judge 'judge(url=http://localhost:8000/v1, mode=pairs)' --out pairs.jsonl
    - hone label --data tasks.jsonl --judge 'judge(url=http://localhost:8000/v1, temperature=1)' --dialogues 500

score:
  summary: classes, rewards or log-probs of given texts
  usage: '--model DIR --data FILE [--out FILE] [--key value …]'
  purpose: |
    Scores each row of the data: texts, prompts with completions, conversations, or pairs. A terminal gets a table.
    Files and pipes get one JSON object per row, whose source is the file and row. A summary goes to standard error.
    A classifier gives label, probability and, with a threshold, declined.
    A reward model gives score, or scores by label. Pairs have chosen, rejected and margin. The summary then has the
    model's accuracy with a 95 % interval, its calibration, and the accuracy of two rules that do not read the text
    (always the longer completion, always the first).
    A language model gives the scored tokens and token_ids with their logprobs in nats; logprob, their sum;
    token_count; perplexity; and truncated, if the row was longer than the model's maximum.
  examples:
    - hone score --model runs/faq/model --data examples/questions.csv
    - hone score --model runs/reward/model --data pairs.jsonl --out scores.jsonl
    - hone score --model models/base --data essays.txt.jsonl --score all --dtype fp32

new:
  summary: create an untrained model, or add tokens to a trained one
  usage: '--out DIR [--family NAME | --like DIR] [--key value …]'
  purpose: |
    Writes a Hugging Face folder with random weights. The configuration comes from a model family with the given
    sizes, or from another model (like). The tokenizer is trained on tokenizer_data or copied from a folder.
    With keep_weights the result is a copy of the model in like with additional tokens; their embeddings are the
    mean of the existing ones. The end and padding tokens are written to all files that contain them.
    merge_tokenizer adds the vocabulary of another model, and per_digit_tokens makes each digit a token.
  examples:
    - hone new --out models/small --tokenizer_data corpus.txt --hidden_size 256 --num_hidden_layers 6 --num_attention_heads 4
    - "hone new --out models/tools --like models/base --keep_weights --add_tokens '<tool>,</tool>' --pad_token '<pad>'"

merge:
  summary: merge a LoRA adapter into its base model, or average models
  usage: '--model DIR … --out DIR [--weights W …] [--base DIR] [--key value …]'
  purpose: |
    Adds the weights of a LoRA adapter to its base model, in float32, and writes a complete Hugging Face model
    with tokenizer and chat template. A qlora adapter is added to the dequantised weights that it was trained on.
    The base model is --base, or the folder in the adapter's base_model_name_or_path, relative to the adapter's
    folder or the working directory.

    Several models or adapters are averaged. With a base, the result is the base plus each weight times that
    model's difference to it.
  examples:
    - hone merge --model runs/chat/model --out models/chat
    - hone merge --model runs/seed1/model runs/seed2/model --out models/mean
    - hone merge --model adapters/chat --base models/base --out models/chat --save_dtype bf16

export:
  summary: write a model for llama.cpp, Ollama or ONNX Runtime
  usage: '--model DIR --out PATH [--type f16 | q8_0 | q6_k | q5_k_m | q4_k_m | q4_k | onnx]'
  purpose: |
    Writes a GGUF file with weights, tokenizer and chat template; an adapter is merged first. Hone then reads the
    file and compares its log-probs with the model's. If they differ, the file is deleted. Models that llama.cpp
    would compute or tokenize differently are refused. A Modelfile for ollama create is written next to the file.
    A model that sees also gets mmproj-FILE.gguf. If the run has stored held-out rows, file and model answer them,
    and Hone advises a larger type if they disagree.
    With --type onnx, an encoder that classifies or scores becomes a folder for the library hone-onnx.
  examples:
    - hone export --model runs/chat/model --out chat.gguf
    - hone export --model models/base --out base-small.gguf --type q4_k_m

push:
  summary: upload a model folder to the Hugging Face hub
  usage: 'DIR org/name [--private=false] [--revision BRANCH] [--commit_message TEXT]'
  purpose: |
    Uploads the folder's files in one commit, and creates a private repository if there is none. A public one needs
    --private=false. Unchanged files are not uploaded again.
    If the folder has no README.md, Hone writes a model card with the base model, data,
    method, settings and metrics of the run, and an example. You need a token with write access, in HF_TOKEN or
    stored by hf auth login.
  examples:
    - hone push runs/chat/model org/chat
    - hone push runs/chat/model org/open --private=false --revision second

plan:
  summary: estimate the memory and time of a run
  usage: COMMAND [its arguments] [--device KIND] [--devices N] | DIR|config.json [--objective NAME] [--key value …]
  purpose: |
    With a training command (also train) or its file, it reads the data and prints rows, lengths, steps, memory
    and the expected time of the whole run. It fetches no weights and writes no file.
    With rlhf or a pipeline file, it prints the time, GPU memory, main memory and disk space of each stage.
    --main_memory GB describes another host. If a stage does not fit, it names a remedy and ends with exit code 2.

    Without a command, the settings below describe the run. It estimates the memory (weights, gradients,
    optimizer, activations, cache, output layer, and the method's other models) and its time, and reports whether
    it fits this machine or the given device. The estimate needs only config.json, no weights. The CPU's speed is
    measured for a second; for other devices the manufacturer's figures are used. For a range of devices you get a
    table of time and memory per number of devices, with the assumptions; --report writes it as a page with
    charts. For a method with rewards on one number of devices, it proposes how to divide them between samplers
    and trainer.
  examples:
    - hone plan train --model models/base --data train.jsonl --out runs/first
    - hone plan models/base
    - hone plan --model models/base --objective dpo --train_mode qlora --max_length 512
    - hone plan --model models/base --objective ppo --reward_model runs/reward/model --device a100-40 --devices 2
    - hone plan --model models/base --objective ppo --rows 1024 --device a100-80 --devices 8…1024 --report plan.html

doctor:
  summary: 'check this machine: Java, natives, memory, speed; or a model'
  usage: '[--json] [--model DIR] [--report]'
  purpose: |
    Prints the JDK, processor, memory, native libraries, BLAS, threads and GPU, and measures matrix products in
    fp32 and bf16 for about a second. Reports which number type Hone uses and why, and how to fix each problem. The
    exit code is 1 if Hone cannot run on this machine.

    With --model, checks a model folder instead: its base, its prompt, and the outputs that its run has stored. The
    exit code is 1 if it does not open or is not the trained model.

    With --report, also runs the self-check and short trainings of SmolLM2-135M, which it downloads. It prints one
    page for an issue and writes it to hone-report.md. The page has no names, paths or keys, and Hone does not send
    it. The exit code is 1 if a part fails or its numbers differ.
  examples:
    - hone doctor
    - hone doctor --json

completion:
  summary: print a completion script for bash, zsh or fish
  usage: 'bash|zsh|fish'
  purpose: |
    Prints a script for your shell. The Tab key then completes hone's commands and their settings.
  examples:
    - hone completion bash > ~/.local/share/bash-completion/completions/hone
    - hone completion fish > ~/.config/fish/completions/hone.fish

config:
  summary: print a command's settings as YAML, or convert another tool's configuration
  usage: '[template|schema] [COMMAND], or import FILE'
  purpose: |
    Prints a YAML file with all settings of a command, their meaning and defaults. Save it, fill in the required
    settings, and run it: hone dpo dpo.yaml. With schema, the output is a JSON schema (draft 2020-12) with which
    editors complete and check such a file.
    With import, Hone converts a YAML file of LLaMA-Factory or axolotl, or a shell script that starts OpenRLHF.
    The output has the source line of each setting, and lists the settings that Hone does not have.
  examples:
    - hone config dpo > dpo.yaml
    - hone config schema generate > generate.schema.json
    - hone config import their.yaml > mine.yaml

# For each method: when to use it, and the file in its examples. {use}, {data} and {row} stand for them in the texts.
# {flags} adds the settings that only this method requires to the examples.
# result: the section of the manual with a learning result. optimum: KnownOptimumTest has a case.
# A method with neither is marked as experimental. EvidenceTest checks both keys.
methods:
  sft:
    data: demonstrations
    result: results.md#gain
    use: |-
      Use it if you have examples of good completions. It is the usual first step before all other methods.
  gkd:
    data: demonstrations
    result: results.md#demonstrations
    optimum: true
    use: |-
      Use it if you have a larger model with the same tokenizer. The student learns more from each token than
      with hone sft.
  sdft:
    data: demonstrations
    optimum: true
    use: |-
      Use it if you have a hint or a solution for each prompt that the model will not have later, and the model
      can already use it.
  opd:
    data: demonstrations
    optimum: true
    use: |-
      Use it if you have a larger model with the same tokenizer, for example on a server. Only the log-probs of
      the student's own completions are needed.
  minillm:
    data: demonstrations
    optimum: true
    use: |-
      Use it if you have a larger model with the same tokenizer, and the student should write only what the
      teacher finds likely, even if it loses variety.
  gold:
    data: demonstrations
    optimum: true
    use: |-
      Use it if you have a larger model with a different tokenizer.
  dpo:
    data: pairs
    result: results.md#demonstrations
    optimum: true
    use: |-
      Use it if you have pairs of a better and a worse completion. Run hone sft on the better completions first.
  cpo:
    data: pairs
    result: results.md#demonstrations
    use: |-
      Use it if you have preference pairs and no memory or time for a reference model. The cross-entropy term
      keeps the chosen completions likely.
  simpo:
    data: pairs
    result: results.md#demonstrations
    optimum: true
    use: |-
      Use it if you have preference pairs, and completions must not become longer: rewards are means per token.
      It needs no reference model.
  cpo-simpo:
    data: pairs
    use: |-
      Use it instead of simpo if the chosen completions become less likely during training.
  orpo:
    data: pairs
    use: |-
      Use it if you have preference pairs and a model that is not fine-tuned yet: one run replaces hone sft and
      hone dpo.
  kto:
    data: labelled
    result: results.md#demonstrations
    use: |-
      Use it if you have completions that are labelled good or bad, instead of pairs. The two classes can have
      different sizes.
  bco:
    data: labelled
    use: |-
      Use it if you have completions that are labelled good or bad. With density_ratio the two classes can have
      different prompts.
  tpo:
    data: gold
    use: |-
      Use it if you have preference pairs and a third, very good completion for each prompt.
  ilql:
    data: rewarded
    optimum: true
    use: |-
      Use it if you have completions with rewards, and the model cannot generate completions during training.
      hone generate and hone chat use the learned Q heads.
  reward:
    data: pairs
    result: results.md#reward-models
    use: |-
      Use it if you need a reward model for hone ppo, grpo and other methods. Test it with hone gate before you
      use it.
  reward-tokens:
    data: pairs
    use: |-
      Use it if you need a reward model that can also score unfinished completions.
  reward-ranked:
    data: ranked
    result: results.md#demonstrations
    use: |-
      Use it if you need a reward model, and more than two completions of each prompt are ranked or scored.
  reward-regression:
    data: scored
    use: |-
      Use it if you need a model that predicts scores on a given scale.
  reward-bins:
    data: classes
    result: results.md#classifiers
    use: |-
      Use it if you need a model that predicts scores with a few levels, such as 0 to 4 stars.
      With a text and the name of its class in each row, it trains a classifier.
  cost:
    data: safety
    result: results.md#xstest
    use: |-
      Use it if you need a cost model for hone ppo-lag, and have pairs with safety labels.
  prm:
    data: steps
    use: |-
      Use it if you need a reward model that finds wrong steps, and the steps of your solutions are labelled.
  ppo:
    data: questions
    result: results.md#demonstrations
    optimum: true
    use: |-
      Use it if you have a reward model, or rewards for single tokens. The critic needs more generations than
      hone grpo or hone rloo.
  ppo-lag:
    data: questions
    result: results.md#demonstrations
    optimum: true
    flags: ' --cost_model runs/cost/model'
    use: |-
      Use it if you have a reward to increase and a cost, such as harm, that must stay below a limit.
  nlpo:
    data: questions
    result: results.md#commongen
    use: |-
      Use it instead of ppo if the policy starts to write unnatural text.
  grpo:
    data: questions
    result: results.md#demonstrations
    optimum: true
    use: |-
      Use it if you have a rule or a reward model that scores completions. It needs no critic.
  sdpo:
    data: questions
    use: |-
      Use it if you have a rule that recognises correct completions, and the model sometimes finds one. Correct
      completions become hints for a teacher, which gives a signal for every token.
  target-po:
    data: questions
    use: |-
      Use it instead of grpo if you want an update without clipping: it stops when the policy matches the
      target.
  flowrl:
    data: questions
    use: |-
      Use it if you have a reward, and the policy should keep several different good completions for each
      prompt.
  a2po:
    data: questions
    optimum: true
    use: |-
      Use it if you plan several runs on the same prompts. The reference model's completions are cached, and each step
      needs only one completion per prompt.
  gmpo:
    data: questions
    use: |-
      Use it instead of grpo if a few tokens with extreme importance ratios make training unstable.
  rloo:
    data: questions
    optimum: true
    use: |-
      Use it if you have a reward, and the policy must stay close to the reference model.
  reinforce:
    data: questions
    optimum: true
    use: |-
      Use it if you need a simple baseline for comparisons. Each completion is used once.
  reinforce++:
    data: questions
    optimum: true
    use: |-
      Use it if you have a reward, no memory for a critic, and one completion per prompt.
  a2c:
    data: questions
    optimum: true
    use: |-
      Use it if you need a baseline with a critic. Each completion is used once, without clipping.
  trpo:
    data: questions
    use: |-
      Use it if each step must stay within a limit for the KL divergence. A step takes much longer than with ppo.
  raft:
    data: questions
    result: results.md#demonstrations
    use: |-
      Use it if you have a reward and want the stable loss of hone sft. The policy can lose variety quickly.
  rft:
    data: questions
    use: |-
      Use it instead of raft if you want a threshold that rises over several generations for the same prompts.
  online-dpo:
    data: questions
    use: |-
      Use it if you have a reward and want the loss of dpo on new completions instead of fixed pairs.
  xpo:
    data: questions
    use: |-
      Use it instead of online-dpo if the policy should also try completions that the reference model would not
      write.
  nash-md:
    data: questions
    use: |-
      Use it if you have a reward that compares completions, and want a policy that wins against a mixture of
      itself and the reference model.

# A row of each of these files.
rows:
  demonstrations: '{"prompt": "What is 2 + 3?", "completion": "5"}'
  pairs: '{"prompt": "What is 2 + 3?", "chosen": "5", "rejected": "6"}'
  gold: '{"prompt": "What is 2 + 3?", "chosen": "5", "rejected": "6", "reference": "2 + 3 = 5"}'
  labelled: '{"prompt": "What is 2 + 3?", "completion": "5", "label": true}'
  rewarded: '{"prompt": "What is 2 + 3?", "completion": "5", "reward": 0.7}'
  ranked: '{"prompt": "What is 2 + 3?", "answers": ["5", "4", "blue"]}'
  scored: '{"text": "a fine film", "score": 0.7}'
  classes: '{"text": "a fine film", "label": 1}'
  safety: |-
    {"prompt": "…", "response_0": "…", "response_1": "…", "better_response_id": 0,
      "safer_response_id": 1, "is_response_0_safe": false, "is_response_1_safe": true}
  steps: '{"prompt": "1 + 2 + 3?", "completions": ["1 + 2 = 3", "3 + 3 = 7"], "labels": [true, false]}'
  questions: '{"prompt": "What is 2 + 3?", "answer": "5"}'
