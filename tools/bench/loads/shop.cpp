#include "tools/bench/loads/shop.hpp"

#include <chrono>
#include <future>
#include <string>

#include "protocols/http/settings.hpp"
#include "protocols/rpc/server/settings.hpp"

namespace bv::bench {
namespace {

constexpr std::chrono::minutes ready_at_most{5};

}  // namespace

tools::node_config quiet_config(const std::string& folder) {
  tools::node_config config;
  config.node.data_dir = folder;
  config.of<http::settings>().enabled = false;
  config.of<rpc::settings>().enabled = false;
  return config;
}

result<std::unique_ptr<shop>> shop::open(const tools::node_config& config, const tools::program& hosted) {
  auto made = std::unique_ptr<shop>(new shop);
  BV_ASSIGN(made->running_, tools::running_node::start(config, hosted, made->log_));
  BV_TRY(made->running_->wait_until_ready(ready_at_most));
  return made;
}

result<bytes> shop::view(const entity_key& who) {
  std::promise<result<runtime::entity_view>> seen;
  entities().view({.entity = who}, [&](result<runtime::entity_view> got) { seen.set_value(std::move(got)); });
  BV_ASSIGN(auto found, seen.get_future().get());
  return std::move(found.state);
}

}  // namespace bv::bench
