// A node with only the shop's checkout and the mock payment processor. tools/quickstart places its first order here,
// before it builds the rest. The program prints its URL and serves until its standard input closes.
#include <chrono>
#include <csignal>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "actors/shared/card_provider/payments_protocol.hpp"
#include "actors/shop/commerce/commerce.hpp"
#include "protocols/identity/identity.hpp"
#include "protocols/protocols.hpp"
#include "protocols/web/files.hpp"
#include "tools/server/node/running_node.hpp"

/// The pages are built later.
std::vector<bv::http::packed_asset> bv::web::built_in_files() { return {}; }

namespace bv::tools {
namespace {

constexpr std::chrono::seconds first_start_timeout{60};

program checkout_program() {
  auto protocols = *all_protocols();
  protocols.push_back(card_provider::payments_protocol());
  return {.domains = std::make_shared<const std::vector<domain>>(std::vector{commerce::domain(), identity::domain()}),
          .protocols = std::make_shared<const std::vector<edge::protocol>>(std::move(protocols))};
}

result<void> serve_checkout(const std::string& data_dir) {
  const auto checkout = checkout_program();
  const environment variables{
      {"BV_NODE_DATA_DIR", data_dir}, {"BV_HTTP_LISTEN", "127.0.0.1:0"}, {"BV_RPC_ENABLED", "false"}};
  const auto config = load_config({}, variables, checkout);
  if (!config) return failure(config.error().front());

  logger log(log_level::error, config->log.format, stderr);
  BV_ASSIGN(const auto node, running_node::start(*config, checkout, log));
  BV_TRY(node->wait_until_ready(first_start_timeout));
  std::printf("http://127.0.0.1:%d\n", node->http_port());
  std::fflush(stdout);
  while (std::getchar() != EOF) {
  }
  return node->stop();
}

}  // namespace
}  // namespace bv::tools

int main(int count, char** words) {
  if (count != 2 || words[1][0] == '-') {
    std::fputs("usage: first_order DATA_DIRECTORY\n", stderr);
    return 2;
  }
  std::signal(SIGPIPE, SIG_IGN);
  const auto served = bv::tools::serve_checkout(words[1]);
  if (!served) std::fprintf(stderr, "first_order: %s\n", bv::describe(served.error()).c_str());
  return served ? 0 : 1;
}
