// Places an order, then tries to read another user's cart. It needs only CAF 0.17 and the gateway's header:
//
//   g++ -std=c++17 order.cpp -o order -lcaf_core -lcaf_io
//   ./order 127.0.0.1 9300 "$API_KEY" bob
#include <bitvelocity/caf_gateway.hpp>
#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <iostream>

using namespace bv::caf_gateway;

int main(int argc, char** argv) {
  if (argc != 5) return std::cerr << "usage: order HOST PORT TOKEN OTHER_USER\n", 2;
  caf::actor_system_config config;
  caf::actor_system system(config.load<caf::io::middleman>());
  const auto gateway = caf::io::remote_actor<gateway_actor>(system, argv[1], std::stoi(argv[2]));
  if (!gateway) return std::cerr << system.render(gateway.error()) << '\n', 1;

  caf::scoped_actor self(system);
  const auto request = [&](auto... values) { return self->request(*gateway, std::chrono::seconds(30), values...); };
  const auto print = [](const std::string& json) { std::cout << json << '\n'; };
  const auto print_state = [&](std::uint64_t /* version */, const std::string& json) { print(json); };
  const auto print_error = [](const caf::error& error) {
    std::cout << details_of(error).code << ": " << details_of(error).message << '\n';
  };

  std::string cart;
  request(login_atom_v, argv[3]).receive([&](const std::string& user) { cart = "cart/" + user; }, print_error);
  if (cart.empty()) return 1;

  // With these idempotency keys, a second run gets the same receipts and places no second order.
  request(command_atom_v, cart, "addItem", R"({"sku": "MUG-1", "quantity": 2})", "add-1").receive(print, print_error);
  request(command_atom_v, cart, "checkout", "{}", "order-1").receive(print, print_error);

  request(read_atom_v, std::string("cart/") + argv[4]).receive(print_state, print_error);  // not_yours
}
