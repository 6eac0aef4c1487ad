#include "tools/cli/bv/admin_command.hpp"

#include <CLI/CLI.hpp>
#include <memory>

#include "tools/cli/admin/backup_command.hpp"
#include "tools/cli/admin/clock_command.hpp"
#include "tools/cli/admin/cluster_command.hpp"
#include "tools/cli/admin/decrypt_command.hpp"
#include "tools/cli/admin/flight_command.hpp"
#include "tools/cli/admin/read_models_command.hpp"
#include "tools/cli/admin/reload_command.hpp"
#include "tools/cli/admin/remote_backups.hpp"
#include "tools/cli/admin/usage_command.hpp"
#include "tools/cli/bv/admin/ca_arguments.hpp"
#include "tools/cli/maintenance/accept_loss_command.hpp"
#include "tools/cli/maintenance/doctor_command.hpp"
#include "tools/cli/maintenance/log_check_command.hpp"
#include "tools/cli/maintenance/reencrypt_command.hpp"
#include "tools/server/node/operations/flight_operation.hpp"

namespace bv::tools {
namespace {

/// What `bv admin` itself takes, before or after the name of what is to be done.
std::shared_ptr<const node_place> add_place(CLI::App& admin, const program& of) {
  const auto place = std::make_shared<node_place>(node_place{of});
  admin.add_option("--data-dir", place->data_dir, "The node's data directory")
      ->excludes(admin.add_option(
          "--config", place->config_file,
          "The node's config file, instead of --data-dir; without either, the default config is used"));
  return place;
}

void add_question(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call, const char* name,
                  const char* about, int (*command)(const question_options&)) {
  const auto asked = std::make_shared<question_options>();
  auto* made = admin.add_subcommand(name, about)->fallthrough();
  made->add_flag("--json", asked->json, "Print the result as JSON");
  made->callback([=, &call] {
    call.run = [=] {
      asked->node = *place;
      return command(*asked);
    };
  });
}

void add_read_models(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto options = std::make_shared<read_models_options>();
  auto* list = admin.add_subcommand(
      "read-models",
      "List the read models of a node, or resume a stopped one. The list exits with 1 if one is stopped");
  list->fallthrough()->require_subcommand(0, 1)->add_flag("--json", options->json, "Print the result as JSON");
  auto* retry = list->add_subcommand("retry", "Apply the failed event again, on all nodes");
  auto* skip = list->add_subcommand("skip", "Skip the failed event, on all nodes and in later rebuilds");
  for (auto* resume : {retry, skip}) resume->add_option("name", options->resume, "The read model")->required();
  skip->add_option("shard", options->shard, "The shard of the failed event")->required();
  skip->add_option("offset", options->offset, "The offset of the failed event")
      ->required()
      ->check(CLI::Range(std::int64_t{1}, INT64_MAX).description(""));
  list->callback([options, place, &call] {
    call.run = [options, place] {
      options->node = *place;
      return run_read_models_command(*options);
    };
  });
}

void add_log_check(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto options = std::make_shared<log_check_command_options>();
  auto* check = admin.add_subcommand(
      "check", "Verify a running node's log and compare it with all members; exit code 1 on a finding");
  check->fallthrough()
      ->add_option("--shard", options->shards, "Check only this shard; repeatable")
      ->check(CLI::Range(0, check_shard_max));
  check->add_option("--rate-mb", options->rate_mb, "Maximum read rate on each node in MB per second")
      ->capture_default_str()
      ->check(CLI::Range(1, check_rate_mb_max));
  check->add_flag("--json", options->json, "Print the result as JSON");
  check->callback([options, place, &call] {
    call.run = [options, place] {
      options->node = *place;
      return run_log_check_command(*options);
    };
  });
}

void add_clock(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  auto* show = admin.add_subcommand("clock", "Show a node's time and the offsets of its peers; exit code 1 if skewed");
  const auto* json = show->add_flag("--json")->description("Print the result as JSON");
  show->fallthrough()->require_subcommand(0, 1);
  const auto* accept = show->add_subcommand("accept", "Confirm the machine's clock; timers that are then due fire");
  show->callback([=, &call] {
    call.run = [place, as_json = json->count() > 0, accepts = accept->parsed()] {
      return run_clock_command({*place, as_json}, accepts);
    };
  });
}

void add_flight(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto asked = std::make_shared<flight_options>();
  auto* flight =
      admin
          .add_subcommand("flight", "Show a node's recent activity: fsyncs, elections, compactions and slow operations")
          ->fallthrough();
  flight
      ->add_option("--seconds", asked->seconds,
                   "Seconds to look back; default 10. With --detail, seconds to record; default 1")
      ->check(CLI::Range(1, flight_seconds_max));
  flight
      ->add_option("--at-least-ms", asked->at_least_ms,
                   "List only operations that took at least this long; default 1, or 0 with --detail")
      ->check(CLI::Range(0.0, 1000.0 * flight_seconds_max));
  flight->add_flag("--detail", asked->detail, "Record every actor message, decision and commit from now on instead");
  flight->add_flag("--json", asked->json, "Print the result as JSON");
  flight->callback([asked, place, &call] {
    call.run = [asked, place] {
      asked->node = *place;
      return run_flight_command(*asked);
    };
  });
}

void add_backups(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto wanted = std::make_shared<backup_command_options>();
  auto* backup =
      admin.add_subcommand("backup", "Back up a running node's log; select the node with --data-dir or --config")
          ->fallthrough();
  backup->add_option("--to", wanted->to, "An empty or new directory, an archive directory, or the node's [backup] url")
      ->required();
  backup->add_option("--rate-mb", wanted->rate_mb, "Maximum read rate in MB per second")
      ->check(CLI::Range(1, 1'000'000));
  auto* const incremental =
      backup->add_flag("--incremental", wanted->is_incremental,
                       "Write only the changes since the last backup in the archive --to; the first backup is full");
  backup
      ->add_flag("--as-is", wanted->as_is,
                 "In a cluster, back up this node's data even if the other nodes are unreachable")
      ->excludes(incremental);
  backup->add_flag("--json", wanted->json, "Print the result as JSON");
  backup->callback([wanted, place, &call] {
    call.run = [wanted, place] {
      wanted->node = *place;
      return run_backup_command(*wanted);
    };
  });

  const auto listed = std::make_shared<list_backups_options>();
  auto* backups =
      admin.add_subcommand("backups", "List the backups in an archive and the times that they cover, oldest first")
          ->fallthrough();
  backups->add_option("--from", listed->from, "s3://BUCKET/PREFIX or a directory; default: [backup] url of --config");
  backups->add_flag("--json", listed->json, "Print the result as JSON");
  backups->callback([listed, place, &call] {
    call.run = [listed, place] {
      listed->node = *place;
      return run_list_backups_command(*listed);
    };
  });

  // `admin --config` excludes --data-dir, and a restore from S3 needs both.
  const auto add_source = [](CLI::App& command, std::string& from, node_place& node) {
    command
        .add_option(
            "--from", from,
            "A backup's directory, ARCHIVE/NAME or ARCHIVE/latest; ARCHIVE is s3://BUCKET/PREFIX or a directory")
        ->required();
    command.add_option("--config", node.config_file, "For S3: the config file with the [backup] table");
  };
  const auto complete_place = [place](node_place& node) {
    node.of = place->of;
    if (node.config_file.empty()) node.config_file = place->config_file;
  };

  const auto back = std::make_shared<restore_command_options>();
  auto* restore =
      admin.add_subcommand("restore", "Restore a backup into a new data directory (--data-dir)")->fallthrough();
  add_source(*restore, back->from, back->node);
  // An unset shell variable must not select the whole backup.
  const auto not_empty = [](const std::string& value) -> std::string {
    return value.empty() ? "the value is empty" : "";
  };
  restore->add_option("--through", back->through, "Restore only up to this cursor of /api/events")
      ->check(not_empty)
      ->excludes(
          restore->add_option("--until", back->until, "Restore only up to this time, such as 2026-11-21T08:00:00Z")
              ->check(not_empty));
  auto* const consistent = restore->add_flag(
      "--consistent", back->consistent, "If the backup is not a consistent cut, restore its latest consistent cut");
  restore->add_flag("--as-is", back->as_is, "Restore everything, even effects whose causes are missing")
      ->excludes(consistent);
  restore
      ->add_option("--part", back->part,
                   "K/N: restore only the shards of the Kth of N nodes, which then found the cluster together")
      ->check(not_empty);
  restore
      ->add_option("--work-dir", back->work_dir,
                   "A directory with room for a download from S3, and with --part for a copy of a backup with segments")
      ->check(CLI::ExistingDirectory);
  restore->add_flag("--drill", back->is_drill, "Mark the directory as a drill, which only `bv node --drill` can start");
  restore->add_flag("--verify-only", back->verify_only, "Report what would be restored, and write nothing");
  restore->add_option("--encryption-key-file", back->encryption_key_file,
                      "The key file of an encrypted backup, as in [storage] encryption_key_file");
  restore->add_flag("--json", back->json, "Print the result as JSON");
  restore->callback([back, place, complete_place, &call] {
    call.run = [back, place, complete_place] {
      complete_place(back->node);
      back->data_dir = place->data_dir;
      back->hosted = place->of.domains;
      return run_restore_command(*back);
    };
  });

  const auto seen = std::make_shared<verify_command_options>();
  seen->hosted = call.of.domains;
  auto* verify = admin.add_subcommand("verify", "Verify that a backup and its segments are complete and intact");
  add_source(*verify, seen->from, seen->node);
  verify->add_option("--encryption-key-file", seen->encryption_key_file,
                     "The key file of an encrypted backup, as in [storage] encryption_key_file");
  verify->add_flag("--json", seen->json, "Print the result as JSON");
  verify->callback([seen, complete_place, &call] {
    call.run = [seen, complete_place] {
      complete_place(seen->node);
      return run_verify_command(*seen);
    };
  });
}

void add_accept_loss(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto options = std::make_shared<accept_loss_options>();
  auto* accept =
      admin.add_subcommand("accept-loss", "Let a stopped node continue with what remains of its log")->fallthrough();
  accept->add_flag("--detach", options->detaches, "Permanently separate the data from its cluster and region");
  accept->add_option("--encryption-key-file", options->encryption_key_file, "As in [storage] encryption_key_file");
  accept->add_flag("--json", options->json, "Print the result as JSON");
  accept->callback([options, place, &call] {
    call.run = [options, place] {
      options->node = *place;
      return run_accept_loss_command(*options);
    };
  });
}

void add_decrypt(CLI::App& admin, invocation& call) {
  const auto file = std::make_shared<std::string>(), key_file = std::make_shared<std::string>();
  const auto access_key_file = std::make_shared<std::string>();
  auto* decrypt = admin.add_subcommand("decrypt", "Print an encrypted mail file or export");
  decrypt->add_option("file", *file, "The file, such as mail/NAME.eml.encrypted or region/lost-EPOCH.jsonl.encrypted")
      ->required();
  decrypt->add_option("--encryption-key-file", *key_file, "As in [storage] encryption_key_file");
  decrypt->add_option("--access-key-file", *access_key_file, "As in [access] key_file; decrypts the personal fields");
  decrypt->callback([=, &call] { call.run = [=] { return run_decrypt_command(*file, *key_file, *access_key_file); }; });
}

void add_reencrypt(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto options = std::make_shared<reencrypt_options>();
  auto* command = admin.add_subcommand(
      "reencrypt", "Re-encrypt a running or stopped node's files with its first key; exit code 1 if other keys remain");
  command->fallthrough()->add_flag("--check", options->only_check,
                                   "Only list the keys in use; --data-dir may also be a backup");
  command->add_option("--encryption-key-file", options->encryption_key_file,
                      "As in [storage] encryption_key_file; needed with --data-dir if no node is running");
  command->add_option("--rate-mb", options->rate_mb, "Maximum read rate in MB per second")
      ->check(CLI::Range(1, 1'000'000));
  command->add_flag("--json", options->json, "Print the result as JSON");
  command->callback([options, place, &call] {
    options->node = *place;
    call.run = [options] { return run_reencrypt_command(*options); };
  });
}

void add_doctor(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  const auto options = std::make_shared<doctor_options>();
  auto* command = admin.add_subcommand(
      "doctor", "List what endangers a running node or cluster, with remedies; exit code 1 if there is a finding");
  const auto add_limit = [command](const char* name, std::int64_t& limit, const char* about) {
    command->add_option(name, limit, about)
        ->check(CLI::Range(std::int64_t{1}, doctor::limit_max))
        ->capture_default_str();
  };
  add_limit("--backup-hours", options->limits.backup_hours, "Report if the newest backup is older than this");
  add_limit("--certificate-days", options->limits.certificate_days, "Report certificates that expire within this time");
  add_limit("--disk-days", options->limits.disk_days, "Report disks that will be full within this time");
  command->add_option("--ignore", options->ignored_codes,
                      "A finding's code that does not cause exit code 1; repeatable");
  command->fallthrough()->add_flag("--json", options->json, "Print the result as JSON");
  command->callback([options, place, &call] {
    options->node = *place;
    call.run = [options] { return run_doctor_command(*options); };
  });
}

void add_cluster(CLI::App& admin, const std::shared_ptr<const node_place>& place, invocation& call) {
  add_question(admin, place, call, "nodes",
               "List the cluster's nodes, their health, and nodes waiting to join; exit code 1 if unhealthy",
               run_nodes_command);
  add_question(admin, place, call, "shards",
               "List each shard's leader, voters, size, load and lag; exit code 1 if unhealthy", run_shards_command);

  const auto asked = std::make_shared<cluster_change_options>();
  const auto add_change = [&](const char* name, const char* about) {
    auto* made = admin.add_subcommand(name, about)->fallthrough();
    made->add_flag("!--no-wait", asked->wait, "Do not wait for the change to finish");
    made->add_flag("--json", asked->json, "Print the result as JSON");
    made->callback([=, &call] {
      call.run = [=] {
        asked->node = *place;
        asked->operation = name;
        return run_cluster_change_command(*asked);
      };
    });
    return made;
  };
  const auto add_named = [&](const char* name, const char* about) {
    auto* made = add_change(name, about);
    made->add_option("node", asked->name, "The node's name: [node] id in its config")->required();
    return made;
  };
  add_named("join", "Add a waiting node to the cluster; it gets its share of voters and leaders");
  auto* replace = add_named("replace", "Permanently replace a member with a waiting node");
  replace->add_option("--with", asked->with, "The waiting node; default: the one with the same name");
  replace->add_flag("--alive", asked->alive, "Proceed even if the replaced node is alive and has the same name");
  add_named("drain", "Move leadership off a node, and its votes and shards if other nodes can take them");
  add_named("resume", "Return a drained node to service");
  add_named("remove", "Permanently remove a node")
      ->add_flag("--fewer-replicas", asked->fewer_replicas, "Proceed even if too few nodes remain for all replicas");
  add_change("rebalance", "Distribute voters and leaders evenly, a few shards at a time")
      ->add_flag("--by-size", asked->by_size, "In a partial cluster, also exchange large shards for small ones");
  auto* replicas = add_change("replicas", "Change the number of voters per shard, a few shards at a time");
  replicas->add_option("count", asked->replicas, "Voters per shard; 3 tolerate one failure, and 5 tolerate two")
      ->required()
      ->check(CLI::Range(1, 7));
  replicas->add_flag("--fewer-replicas", asked->fewer_replicas, "Confirm a decrease");
  auto* copies = add_change("copies", "Show the redundancy, or choose which nodes store a shard");
  copies->add_option("where", asked->copies, "replicas: only the shard's voters; all: every node")
      ->check(CLI::IsMember({"replicas", "all"}));
  copies->add_flag("--yes", asked->yes, "Drop the other copies without asking");
  auto* transfer = add_change("transfer", "Transfer a shard's leadership to another voter");
  transfer->add_option("shard", asked->shard, "The shard number")->required()->check(CLI::Range(0, 1023));
  transfer->add_option("node", asked->name, "The node's name: [node] id in its config")->required();
}

}  // namespace

void add_admin_commands(CLI::App& app, invocation& call) {
  auto* admin =
      app.add_subcommand("admin", "Operate a node or cluster: backups, membership, certificates and diagnostics");
  admin->require_subcommand(1);
  add_ca_commands(*admin, call.run);
  const auto place = add_place(*admin, call.of);
  add_question(*admin, place, call, "reload", "Reload a running node's config", run_reload_command);
  add_clock(*admin, place, call);
  add_flight(*admin, place, call);
  add_log_check(*admin, place, call);
  add_read_models(*admin, place, call);
  add_question(*admin, place, call, "usage", "Show a running node's disk use and its growth, by type and read model",
               run_usage_command);
  add_backups(*admin, place, call);
  add_accept_loss(*admin, place, call);
  add_decrypt(*admin, call);
  add_reencrypt(*admin, place, call);
  add_doctor(*admin, place, call);
  add_cluster(*admin, place, call);
}

}  // namespace bv::tools
