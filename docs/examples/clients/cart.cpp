// Puts something into somebody's cart and shows what comes of it. Builds outside our source tree:
//
//   g++ -std=c++20 cart.cpp -o cart $(pkg-config --cflags --libs bitvelocity-client)
//   ./cart 127.0.0.1:9200 alice MUG-1
#include <cstdio>
#include <future>
#include <string>

#include "protocols/rpc/json_client.hpp"

int main(int count, char** arguments) {
  if (count != 4) {
    std::fprintf(stderr, "usage: cart ADDRESS USER SKU\n");
    return 2;
  }
  const std::string address = arguments[1], who = arguments[2], sku = arguments[3];
  const auto fail = [](const bv::error& why) {
    std::fprintf(stderr, "%s: %s\n", why.code.c_str(), why.message.c_str());
    return 1;
  };

  auto node = bv::rpc::json_client::connect(address, {.principal = who});
  if (!node) return fail(node.error());

  std::promise<std::string> happened;
  bool told = false;
  const auto following = (*node)->follow({"cart"}, {}, [&](const bv::rpc::json_event& event) {
    if (!std::exchange(told, true)) happened.set_value(event.envelope);
  });

  const auto added = (*node)->ask("cart/" + who, "addItem", R"({"sku":")" + sku + R"(","quantity":1})");
  if (!added) return fail(added.error());
  const auto cart = (*node)->state("cart/" + who);
  if (!cart) return fail(cart.error());
  std::printf("%s\n%s\n%s\n", added->c_str(), cart->c_str(), happened.get_future().get().c_str());
  return 0;
}
