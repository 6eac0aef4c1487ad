#include "protocols/basp/message_filter.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <caf/io/basp/version.hpp>
#include <caf/message_builder.hpp>
#include <caf/system_messages.hpp>

#include "tests/protocols/basp/caf_codec.hpp"
#include "tests/protocols/cuts.hpp"

namespace basp_tests {

using namespace bv;
using basp::message_filter;

namespace {

using operation = caf::io::basp::message_type;
using caf_header = caf::io::basp::header;
using texts = std::vector<std::string>;

constexpr std::uint64_t local_actor = 7, remote_actor = 9;
constexpr std::size_t message_bytes_max = 100'000;

struct outcome {
  std::vector<bytes> passed;
  std::string error_code = {};
  bool readable = true;  ///< CAF can decode all that was passed
  friend bool operator==(const outcome&, const outcome&) = default;
};

struct filter_fixture {
  test::caf_codec codec;
  const caf::node_id own = test::numbered_node(1), peer = test::numbered_node(2), third = test::numbered_node(3);
  basp::filter_rules rules{basp::role::server, codec.encode(own), local_actor, message_bytes_max, 2};

  bytes frame(caf_header header, const bytes& payload) {
    header.payload_len = static_cast<std::uint32_t>(payload.size());
    return codec.encode(header) + payload;
  }
  bytes client_handshake(const caf::node_id& node) {
    return frame({operation::client_handshake, 0, 0, 0, 0, 0}, codec.encode(node));
  }
  bytes server_handshake() {
    return frame({operation::server_handshake, 0, 0, caf::io::basp::version, 0, 0},
                 codec.encode(peer, texts{"generic-caf-app"}, remote_actor, std::set<std::string>{"a", "b"}));
  }
  bytes direct(const caf::message& content,
               caf_header header = {operation::direct_message, 0, 0, 1, remote_actor, local_actor}) {
    return frame(header, codec.encode(std::vector<caf::strong_actor_ptr>{}, content));
  }
  bytes from(std::uint64_t sender) {
    return direct(caf::make_message(true), {operation::direct_message, 0, 0, 0, sender, local_actor});
  }
  bytes monitor(const caf::node_id& node, std::uint64_t actor) {
    return frame({operation::monitor_message, 0, 0, 0, 0, actor}, codec.encode(peer, node));
  }
  bytes down(const caf::node_id& node, std::uint64_t actor, const caf::error& reason = {}) {
    return frame({operation::down_message, 0, 0, 0, actor, 0}, codec.encode(node, own, reason));
  }
  bytes heartbeat() { return frame({operation::heartbeat, 0, 0, 0, 0, 0}, ""); }

  outcome read(const std::vector<bytes>& pieces) {
    message_filter filter(rules);
    outcome seen;
    const auto record = [&](std::vector<char>& header, std::vector<char>& payload) {
      seen.readable = seen.readable && codec.can_decode(header, payload);
      seen.passed.push_back(bytes(header.begin(), header.end()).append(payload.begin(), payload.end()));
      return true;
    };
    for (const auto& piece : pieces)
      if (const auto done = filter.read(piece, record); !done) {
        seen.error_code = done.error().code;
        break;
      }
    return seen;
  }
  outcome after_handshake(const bytes& stream) {
    auto seen = read({client_handshake(peer), stream});
    seen.passed.erase(seen.passed.begin());
    return seen;
  }
  std::string error_of(const bytes& stream) { return after_handshake(stream).error_code; }

  /// A message of allowed types, drawn by RapidCheck.
  bytes any_message() {
    caf::message_builder values;
    for (auto count = *rc::gen::inRange<std::size_t>(0, message_filter::values_max + 1); count > 0; --count) {
      const auto number = *rc::gen::arbitrary<std::uint64_t>();
      switch (*rc::gen::resize(rc::kNominalSize, rc::gen::inRange(0, 8))) {
        case 0: values.append(static_cast<caf::atom_value>(number)); break;
        case 1: values.append(number); break;
        case 2: values.append(static_cast<std::int64_t>(number)); break;
        case 3: values.append(static_cast<std::uint32_t>(number)); break;
        case 4: values.append(static_cast<std::int32_t>(number)); break;
        case 5: values.append(number % 2 == 0); break;
        case 6: values.append(*rc::gen::scale(3, rc::gen::arbitrary<std::string>())); break;
        default: values.append(*rc::gen::scale(0.2, rc::gen::arbitrary<texts>()));
      }
    }
    return direct(values.move_to_message());
  }
};

}  // namespace

TEST_CASE_FIXTURE(filter_fixture, "basp filter: it decodes a message that is only a list of strings, as CAF does") {
  const auto strings_of = [&](const bytes& stream) {
    message_filter filter(rules);
    texts last;
    const auto read = filter.read(client_handshake(peer) + stream, [&](auto&, auto&) {
      last = texts(filter.current_strings().begin(), filter.current_strings().end());
      return true;
    });
    return read ? last : texts{read.error().code};
  };
  const caf_header asynchronous{operation::direct_message, 0, 0, 0, remote_actor, local_actor};
  const texts items{"one", "", bytes(300, 'x')};
  const auto list = direct(caf::make_message(items), asynchronous);
  CHECK(strings_of(list) == items);
  CHECK(strings_of(list + list) == items);
  CHECK(strings_of(list + heartbeat()).empty());
  CHECK(strings_of(direct(caf::make_message(items))).empty());  // a request
  CHECK(strings_of(direct(caf::make_message(items, true), asynchronous)).empty());
  CHECK(strings_of(frame(asynchronous, list.substr(message_filter::header_bytes) + "x")) == texts{"basp_malformed"});
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: a connection's messages pass unchanged, however they are cut") {
  const std::vector messages{client_handshake(peer),
                             monitor(own, local_actor),
                             direct(caf::make_message(caf::atom("frames"), texts{"a", "", std::string(200, 'b')})),
                             direct(caf::make_message(caf::atom("credit"), std::uint64_t{1} << 40)),
                             direct(caf::make_message(caf::atom("ping"))),
                             down(peer, remote_actor),
                             heartbeat()};
  CHECK(read(messages) == outcome{messages});
  bytes stream;
  for (const auto& message : messages) stream += message;
  test::check_any_cut(stream + direct(caf::make_message(1.5)), [&](const auto& pieces) { return read(pieces); });
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: the handshake comes first, from the other role, and names a new node") {
  CHECK(read({heartbeat()}) == outcome{{}, "basp_not_allowed"});
  CHECK(read({from(1)}) == outcome{{}, "basp_not_allowed"});
  CHECK(read({server_handshake()}) == outcome{{}, "basp_not_allowed"});
  CHECK(read({client_handshake(own)}) == outcome{{}, "basp_not_allowed"});
  CHECK(read({client_handshake(caf::node_id{})}) == outcome{{}, "basp_malformed"});
  CHECK(read({"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n"}) == outcome{{}, "basp_malformed"});
  rules.own_role = basp::role::client;
  CHECK(read({server_handshake()}) == outcome{{server_handshake()}});
  CHECK(read({server_handshake(), server_handshake()}).error_code == "basp_not_allowed");
  CHECK(read({client_handshake(peer)}) == outcome{{}, "basp_not_allowed"});
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: a client may repeat its handshake once, with the same id") {
  CHECK(after_handshake(client_handshake(peer)) == outcome{});
  CHECK(error_of(client_handshake(peer) + client_handshake(peer)) == "basp_not_allowed");
  CHECK(error_of(client_handshake(third)) == "basp_not_allowed");
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: a node that is not admitted never reaches CAF") {
  rules.admit = [&](bytes_view node) -> result<void> {
    CHECK(node == codec.encode(peer));
    return failure(error_kind::conflict, "basp_node_taken", "");
  };
  CHECK(read({client_handshake(peer)}) == outcome{{}, "basp_node_taken"});
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: a declared size is checked before the payload arrives") {
  const auto declaring = [&](operation kind, std::uint32_t size, std::uint64_t destination) {
    return codec.encode(caf_header{kind, 0, size, 0, 0, destination});
  };
  CHECK(error_of(declaring(operation::direct_message, message_bytes_max, local_actor)) == "");
  CHECK(error_of(declaring(operation::direct_message, message_bytes_max + 1, local_actor)) == "basp_too_large");
  CHECK(read({declaring(operation::client_handshake, 5000, 0)}).error_code == "basp_too_large");
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: other actors cannot be addressed or monitored") {
  const auto content = caf::make_message(caf::atom("sys"), caf::atom("get"), "info");
  const auto spawn_server = static_cast<std::uint64_t>(caf::atom("SpawnServ"));
  const auto response = caf::make_message_id(1).response_id().integer_value();
  constexpr auto by_name = caf_header::named_receiver_flag;
  for (const caf_header& header : {caf_header{operation::direct_message, 0, 0, 0, remote_actor, local_actor + 1},
                                   caf_header{operation::direct_message, by_name, 0, 0, remote_actor, spawn_server},
                                   caf_header{operation::direct_message, by_name, 0, 0, remote_actor, local_actor},
                                   caf_header{operation::direct_message, 0, 0, response, remote_actor, local_actor}})
    CHECK(after_handshake(direct(content, header) + heartbeat()) == outcome{{heartbeat()}});
  CHECK(after_handshake(monitor(own, local_actor + 1)) == outcome{});
  CHECK(after_handshake(direct(caf::make_message(make_error(caf::sec::unexpected_message)))) == outcome{});
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: nothing is relayed for a third node") {
  const auto routed = codec.encode(third, own, std::vector<caf::strong_actor_ptr>{}, caf::make_message(true));
  CHECK(error_of(frame({operation::routed_message, 0, 0, 0, remote_actor, local_actor}, routed)) == "basp_not_allowed");
  CHECK(error_of(monitor(third, local_actor)) == "basp_not_allowed");
  CHECK(error_of(down(third, remote_actor)) == "basp_not_allowed");
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: other types, streams and forwarding stacks are errors") {
  for (const auto& content :
       {caf::make_message(1.5), caf::make_message(caf::exit_msg{{}, caf::exit_reason::kill}),
        caf::make_message(caf::atom("link"), caf::strong_actor_ptr{}), caf::make_message(true, caf::make_message(true)),
        caf::make_message(texts(message_filter::list_items_max + 1))}) {
    CAPTURE(to_string(content).substr(0, 80));
    const auto seen = after_handshake(direct(content));
    CHECK(seen.passed.empty());
    CHECK(seen.error_code != "");
  }
  const std::vector<std::int32_t> numbers(message_filter::values_max + 1);
  CHECK(error_of(direct(caf::message_builder(numbers.begin(), numbers.end()).to_message())) == "basp_not_allowed");
  const auto stream = caf::make_message_id().with_category(caf::message_id::downstream_message_category);
  CHECK(error_of(direct(caf::make_message(true), {operation::direct_message, 0, 0, stream.integer_value(), remote_actor,
                                                  local_actor})) == "basp_not_allowed");
  CHECK(error_of(frame({operation::direct_message, 0, 0, 0, remote_actor, local_actor},
                       codec.encode(std::vector<caf::strong_actor_ptr>(1), caf::make_message(true)))) ==
        "basp_not_allowed");
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: a payload must end with its last value") {
  const auto payload = direct(caf::make_message("text")).substr(message_filter::header_bytes);
  const caf_header header{operation::direct_message, 0, 0, 0, remote_actor, local_actor};
  CHECK(error_of(frame(header, payload + "x")) == "basp_malformed");
  CHECK(error_of(frame(header, payload.substr(0, payload.size() - 1))) == "basp_malformed");
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: an exit reason is replaced by no error") {
  const auto reason = make_error(caf::sec::runtime_error, std::string(300, 'x'), 1.5);
  CHECK(after_handshake(down(peer, remote_actor, reason)) == outcome{{down(peer, remote_actor)}});
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: only live senders count toward the limit") {
  CHECK(error_of(from(1) + from(2) + from(1) + from(0)) == "");
  CHECK(error_of(from(1) + from(2) + from(3)) == "basp_not_allowed");
  CHECK(error_of(from(1) + from(2) + down(peer, 1) + from(3)) == "");
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: reading stops when the handler returns false") {
  int calls = 0;
  CHECK(message_filter(rules).read(client_handshake(peer) + heartbeat(), [&](auto&, auto&) { return ++calls < 1; }));
  CHECK(calls == 1);
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: every message of allowed types that CAF writes passes") {
  CHECK(rc::check([&] {
    const auto message = any_message();
    RC_ASSERT(after_handshake(message) == outcome{{message}});
  }));
}

TEST_CASE_FIXTURE(filter_fixture, "basp filter: CAF can read whatever passes of a corrupted stream") {
  CHECK(rc::check([&] {
    const auto stream = client_handshake(peer) + any_message() + monitor(own, local_actor) + down(peer, remote_actor);
    const auto change = static_cast<char>(*rc::gen::resize(rc::kNominalSize, rc::gen::inRange(1, 256)));
    for (std::size_t at = 0; at < stream.size(); ++at) {
      auto corrupted = stream;
      corrupted[at] ^= change;
      RC_ASSERT(read({corrupted}).readable);
    }
  }));
}

}  // namespace basp_tests
