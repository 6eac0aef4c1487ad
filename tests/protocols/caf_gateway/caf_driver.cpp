// A stock CAF client for caf_gateway_test.py: caf_driver PORT [tls [CA CERTIFICATE KEY]]. It reads one request per line,
// with tabs between the words, and prints one line: "ok" and the response's values, or "error" and its details.
#include <bitvelocity/caf_gateway.hpp>
#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/openssl/all.hpp>
#include <iostream>

namespace {

using namespace bv::caf_gateway;
using words = std::vector<std::string>;

void print(const caf::message& response) {
  if (response.match_elements<caf::error>()) {
    const auto details = details_of(response.get_as<caf::error>(0));
    std::cout << "error\t" << details.code << '\t' << details.kind << '\t' << details.message << '\n' << std::flush;
    return;
  }
  std::cout << "ok";
  for (std::size_t i = 0; i < response.size(); ++i) {
    if (response.match_element<std::string>(i))
      std::cout << '\t' << response.get_as<std::string>(i);
    else if (response.match_element<words>(i))
      std::cout << "\t[" << caf::join(response.get_as<words>(i), ",") << ']';
    else
      std::cout << '\t' << response.stringify(i);
  }
  std::cout << '\n' << std::flush;
}

/// The first word is an atom. "#7" is a 64-bit integer, and "~1.5" a double.
caf::message to_message(const words& line) {
  caf::message_builder values;
  values.append(caf::atom_from_string(line[0]));
  for (auto word = line.begin() + 1; word != line.end(); ++word) {
    if (caf::starts_with(*word, "#"))
      values.append(std::uint64_t{std::stoull(word->substr(1))});
    else if (caf::starts_with(*word, "~"))
      values.append(std::stod(word->substr(1)));
    else
      values.append(*word);
  }
  return values.move_to_message();
}

/// Sends each message as a request, and prints the responses and the gateway's exit reason as they arrive.
caf::behavior requester(caf::event_based_actor* self, const caf::actor& gateway) {
  self->monitor(gateway);
  self->set_down_handler([](caf::down_msg& down) {
    std::cout << "down\t" << to_string(down.reason) << '\n' << std::flush;
  });
  const auto on_error = [](const caf::error& error) { print(caf::make_message(error)); };
  return {[=](const words& line) {
    auto id = self->new_request_id(caf::message_priority::normal);
    gateway->enqueue(self->ctrl(), id, to_message(line), self->context());
    self->add_multiplexed_response_handler(
        id.response_id(),
        {on_error, [](const std::string& text) { print(caf::make_message(text)); },
         [](bool flag) { print(caf::make_message(flag)); },
         [](std::uint64_t number, const std::string& text) { print(caf::make_message(number, text)); },
         [](const words& events, const std::string& cursor) { print(caf::make_message(events, cursor)); }});
  }};
}

}  // namespace

int main(int argc, char** argv) try {
  caf::actor_system_config config;
  config.set("scheduler.max-threads", 1).set("scheduler.policy", caf::atom("sharing"));
  config.load<caf::io::middleman>();
  if (argc > 2) config.load<caf::openssl::manager>();
  if (argc > 5) {
    config.openssl_cafile = argv[3];
    config.openssl_certificate = argv[4];
    config.openssl_key = argv[5];
  }
  caf::actor_system system(config);
  const auto port = static_cast<std::uint16_t>(std::stoi(argv[1]));
  const auto gateway = argc > 2 ? caf::openssl::remote_actor<gateway_actor>(system, "127.0.0.1", port)
                                : caf::io::remote_actor<gateway_actor>(system, "127.0.0.1", port);
  print(gateway ? caf::message{} : caf::make_message(gateway.error()));
  if (!gateway) return 0;
  if (argc == 2 && !caf::io::remote_actor<traced_gateway_actor>(system, "127.0.0.1", port)) return 1;
  const auto client = system.spawn(requester, caf::actor_cast<caf::actor>(*gateway));
  for (std::string text; std::getline(std::cin, text);) {
    words line;
    caf::split(line, text, "\t");
    caf::anon_send(client, line);
  }
  caf::anon_send_exit(client, caf::exit_reason::user_shutdown);
} catch (const std::exception& fault) {
  std::cerr << fault.what() << '\n';
  return 1;
}
