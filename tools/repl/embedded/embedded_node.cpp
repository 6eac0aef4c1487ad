#include "tools/repl/embedded/embedded_node.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <mutex>
#include <optional>
#include <thread>

#include "protocols/access/config/settings.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/rpc/local/local_client.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "protocols/services/settings.hpp"
#include "sagas/engine/resilience/mock_options.hpp"
#include "sagas/engine/resilience/timer.hpp"
#include "storage/scan/scan_log.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/lua_files.hpp"
#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/node/data_folder/opening.hpp"
#include "tools/server/node/data_folder/sample_data.hpp"
#include "tools/server/node/data_folder/temporary_folder.hpp"
#include "tools/server/node/running_node.hpp"

namespace bv::repl {
namespace {

constexpr std::chrono::seconds ready_within{60};
/// Enough to be as a real one, and quick to start.
constexpr std::uint16_t shards = 4;

result<void> put_in_sample_data(tools::running_node& node, const std::vector<domain>& hosted) {
  std::promise<tools::sample_outcome> promise;
  const auto later = sagas::make_thread_timer();
  std::vector<runtime::command_request> commands;
  for (const auto& one : hosted) commands.insert(commands.end(), one.sample_data.begin(), one.sample_data.end());
  tools::send_sample_data(node.actors().entities(), *later, std::move(commands),
                          [&](const tools::sample_outcome& told) { promise.set_value(told); });
  const auto told = promise.get_future().get();
  if (told.failed > 0) return failure(told.last_failure);
  return {};
}

/// Copies `[services]`, `[sagas]` and the settings that they depend on.
result<void> take_services(const embedded_options& options, tools::node_config& config) {
  if (options.config_file.empty()) return {};
  const auto file = tools::load_config(options.config_file, tools::own_environment(), options.of);
  if (!file) return failure(file.error().front());
  config.of<services::settings>() = file->of<services::settings>();
  config.of<sagas::saga_settings>() = file->of<sagas::saga_settings>();
  config.runtime.command_size_bytes_max = file->runtime.command_size_bytes_max;
  config.of<http_client::outbound_settings>() = file->of<http_client::outbound_settings>();
  config.of<access::vault_settings>() = file->of<access::vault_settings>();
  config.of<access::settings>().authority = file->of<access::settings>().authority;
  return {};
}

/// Runs before the node starts, because definitions are stored first.
result<void> check_data_dir(const tools::node_config& config) {
  BV_ASSIGN(const auto options, tools::checked_store_options(config));
  // The start reports all other errors.
  const auto opened = storage::scan_shard(options, storage::shard_id{0}, {}, [] { return true; });
  if (opened || opened.error().code != "shards_changed") return {};
  return failure(error_kind::invalid, "shards_changed",
                 "this is the data directory of a node, and the embedded node would write sample data and mock "
                 "payments to it; start that node, and use `bv repl --connect`",
                 options.folder);
}

}  // namespace

using tools::temporary_folder;

struct embedded_parts;

/// A client for one principal, of the node as it is since it last started.
class embedded_client final : public rpc::node_client, public runtime::gateway {
 public:
  embedded_client(embedded_parts& node, std::string principal);
  ~embedded_client() override;

  std::unique_ptr<rpc::node_client> for_principal(std::string principal) const override {
    return std::make_unique<embedded_client>(node_, std::move(principal));
  }
  const std::vector<const schema::aggregate_contract*>& aggregates() const override;
  const std::vector<const schema::query_contract*>& queries() const override;
  runtime::gateway& entities() override { return *this; }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (const auto to = now_or_fail(answer)) to->entities().ask(std::move(request), std::move(answer));
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    if (const auto to = now_or_fail(answer)) to->entities().view(std::move(request), std::move(answer));
  }
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 rpc::answer_handler<bytes> answer) override {
    if (const auto to = now_or_fail(answer)) to->ask_query(tenant, name, std::move(parameters), std::move(answer));
  }
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               rpc::answer_handler<std::vector<runtime::logged_event>> answer) override {
    if (const auto to = now_or_fail(answer)) to->history(entity, after_version, count_max, std::move(answer));
  }
  std::shared_ptr<void> follow(rpc::follow_request what,
                               std::function<void(result<rpc::followed_events>)> seen) override {
    const auto to = now_or_fail(seen);
    return to ? to->follow(std::move(what), std::move(seen)) : nullptr;
  }
  void cluster(rpc::answer_handler<std::string> answer) override {
    if (const auto to = now_or_fail(answer)) to->cluster(std::move(answer));
  }

  /// Null while the node starts again.
  void use(std::shared_ptr<rpc::node_client> now) {
    const std::lock_guard lock(mutex_);
    now_ = std::move(now);
  }
  [[nodiscard]] const std::string& principal() const { return principal_; }

 private:
  template <class Handler>
  std::shared_ptr<rpc::node_client> now_or_fail(const Handler& answer) {
    std::shared_ptr<rpc::node_client> now;
    {
      const std::lock_guard lock(mutex_);
      now = now_;
    }
    if (!now) answer(failure(error_kind::unavailable, "node_unreachable", "the node is restarting"));
    return now;
  }

  embedded_parts& node_;
  const std::string principal_;
  std::mutex mutex_;
  std::shared_ptr<rpc::node_client> now_;
};

struct embedded_parts {
  tools::program of;
  std::optional<temporary_folder> folder;
  tools::node_config config;
  std::unique_ptr<tools::logger> log;
  definitions defined;
  /// Of each start: scripts may still hold what has their types.
  std::vector<domain_list> hosted_ever;
  std::unique_ptr<tools::running_node> node;
  std::unique_ptr<rpc::local_client> system;  ///< of whom the others are made
  std::vector<embedded_client*> clients;
  /// While there is no node, because it did not start again.
  const std::vector<const schema::aggregate_contract*> no_aggregates;
  const std::vector<const schema::query_contract*> no_queries;

  result<void> start_node();
  void stop_node();
  result<void> host(definitions next, const std::vector<written_definition>& fresh);
  result<void> wait_until_settled() const;
};

embedded_client::embedded_client(embedded_parts& node, std::string principal)
    : node_(node), principal_(std::move(principal)) {
  node_.clients.push_back(this);
  if (node_.system) now_ = node_.system->for_principal(principal_);
}

embedded_client::~embedded_client() { std::erase(node_.clients, this); }

const std::vector<const schema::aggregate_contract*>& embedded_client::aggregates() const {
  return node_.system ? node_.system->aggregates() : node_.no_aggregates;
}
const std::vector<const schema::query_contract*>& embedded_client::queries() const {
  return node_.system ? node_.system->queries() : node_.no_queries;
}

result<void> embedded_parts::start_node() {
  defined.log_to(with_log_rate_limit(log_to_standard_error));
  BV_ASSIGN(const auto in_lua, defined.domains(*of.domains));
  auto hosted = *of.domains;
  hosted.insert(hosted.end(), in_lua.begin(), in_lua.end());
  hosted_ever.push_back(std::make_shared<const std::vector<domain>>(std::move(hosted)));
  BV_ASSIGN(node, tools::running_node::start(config, {hosted_ever.back(), of.protocols}, *log));
  BV_TRY(node->wait_until_ready(ready_within));
  system = std::make_unique<rpc::local_client>(node->for_clients(), "embedded");
  for (auto* one : clients) one->use(system->for_principal(one->principal()));
  return {};
}

void embedded_parts::stop_node() {
  for (auto* one : clients) one->use(nullptr);
  system.reset();
  node.reset();
}

/// An aggregate is written down before its contract is, by the node. The others only when the node has started with
/// them: one with a route that is taken would keep it from ever starting again.
result<void> embedded_parts::host(definitions next, const std::vector<written_definition>& fresh) {
  for (const auto& one : fresh)
    if (one.what.kind == definition_kind::aggregate) BV_TRY(next.keep(one.what));
  stop_node();
  defined = std::move(next);
  BV_TRY(start_node());
  for (const auto& one : fresh)
    if (one.what.kind != definition_kind::aggregate) BV_TRY(defined.keep(one.what));
  return {};
}

/// Until read models are rebuilt and have all that is in the log, and the program's reactions too. A read
/// model whose script has failed never gets there, and a saga of a script may start itself for ever.
result<void> embedded_parts::wait_until_settled() const {
  constexpr std::chrono::milliseconds between_looks{1};
  const auto deadline = std::chrono::steady_clock::now() + ready_within;
  const auto read = [](const auto& one) { return !one.failed.empty() || (one.events_behind == 0 && !one.rebuilding); };
  const auto reacted = [](const auto& one) {
    return one.events_behind == 0 || one.name.starts_with(saga_domain_prefix);
  };
  while (true) {
    const auto seen = node->actors().metrics();
    if (std::ranges::all_of(seen.projections, read) && std::ranges::all_of(seen.subscriptions, reacted)) return {};
    if (std::chrono::steady_clock::now() > deadline)
      return failure(error_kind::timeout, "timeout", "reactions and read models did not catch up with the log in time");
    // tidy-allow: sleep: between two looks at the condition, with a deadline
    std::this_thread::sleep_for(between_looks);
  }
}

embedded_node::embedded_node(std::unique_ptr<embedded_parts> made) : parts_(std::move(made)) {}

embedded_node::~embedded_node() { parts_->stop_node(); }

std::unique_ptr<rpc::node_client> embedded_node::connect(std::string principal) const {
  return std::make_unique<embedded_client>(*parts_, std::move(principal));
}

result<void> embedded_node::define(const actor_definition& what) {
  auto next = parts_->defined;
  BV_TRY(next.take(what, *parts_->of.domains));
  const auto hosted = parts_->host(std::move(next), {{what, {}}});
  if (hosted) return parts_->wait_until_settled();
  parts_->stop_node();
  BV_ASSIGN(parts_->defined, definitions::open(parts_->config.node.data_dir));
  BV_TRY(parts_->start_node());
  return hosted;
}

result<std::unique_ptr<embedded_node>> embedded_node::start(const embedded_options& how) {
  auto made = std::make_unique<embedded_parts>();
  made->of = how.of;
  auto& config = made->config;
  config.node.data_dir = how.data_dir;
  if (how.data_dir.empty()) {
    BV_ASSIGN(auto folder, temporary_folder::make("bv-repl"));
    made->folder.emplace(std::move(folder));
    config.node.data_dir = made->folder->path();
    config.storage.durability = storage::durability::os;  // nobody will open it again
  }
  config.of<http::settings>().enabled = how.http_port.has_value();
  config.of<http::settings>().listen.port = how.http_port.value_or(0);
  config.of<rpc::settings>().enabled = false;
  config.cluster.shards = shards;
  BV_TRY(take_services(how, config));
  config.of<sagas::mock_options>().approve_percent = 100;  // what a tutorial shows happens every time
  made->log = std::make_unique<tools::logger>(tools::log_level::warning, tools::log_format::text, stderr);
  BV_TRY(check_data_dir(config));
  BV_ASSIGN(auto defined, definitions::open(config.node.data_dir));
  BV_ASSIGN(const auto written, read_lua_files(how.lua_files));
  BV_TRY(take_all(defined, written, *how.of.domains));
  BV_TRY(made->host(std::move(defined), written));
  BV_TRY(put_in_sample_data(*made->node, *how.of.domains));
  BV_TRY(made->wait_until_settled());
  return std::unique_ptr<embedded_node>(new embedded_node(std::move(made)));
}

}  // namespace bv::repl
