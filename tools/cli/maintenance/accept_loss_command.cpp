#include "tools/cli/maintenance/accept_loss_command.hpp"

#include <boost/json.hpp>
#include <cstdio>

#include "protocols/command_line/exit_codes.hpp"
#include "runtime/clock.hpp"
#include "storage/offline/accept_loss.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/node/config/own_environment.hpp"

namespace bv::tools {
namespace {

result<storage::remaining_log> accept_loss_of(const accept_loss_options& options) {
  auto data_dir = options.node.data_dir, key_file = options.encryption_key_file;
  if (data_dir.empty()) {
    const auto config = load_config(options.node.config_file, own_environment(), options.node.of);
    if (!config) return failure(config.error().front());
    data_dir = config->node.data_dir;
    if (key_file.empty()) key_file = config->storage.encryption_key_file;
  }
  BV_ASSIGN(const auto cipher, storage::file_cipher::read_keys(key_file));
  return storage::accept_loss(
      {.data_dir = data_dir, .cipher = cipher, .now = runtime::system_clock().now(), .detaches = options.detaches});
}

}  // namespace

int run_accept_loss_command(const accept_loss_options& options) {
  const auto remaining = accept_loss_of(options);
  if (!remaining) return give_up("accept-loss", remaining.error());
  const auto last_write = to_rfc3339(remaining->last_write);
  if (options.json) {
    print_json({{"events", remaining->events}, {"last_write", last_write}, {"set_aside", remaining->set_aside}});
    return exit_done;
  }
  std::printf("%s events remain, written until %s. The node starts as after a restore\n",
              std::to_string(remaining->events).c_str(), last_write.c_str());
  std::printf("the previous files are in %s; remove it when it is no longer needed\n", remaining->set_aside.c_str());
  if (options.detaches)
    std::puts(
        "note: the shards of a replicated log may end at different times, so an effect may lack its cause. "
        "In a region, set [region] starts_as to the role that this node is to have");
  return exit_done;
}

}  // namespace bv::tools
