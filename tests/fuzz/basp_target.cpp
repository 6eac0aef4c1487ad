#include "tests/fuzz/basp_target.hpp"

#include "base/assert.hpp"
#include "protocols/basp/message_filter.hpp"
#include "tests/protocols/basp/caf_codec.hpp"

namespace bv::fuzz {
namespace {

/// The node and the actor are those that the seeds in fuzz_test.py address.
std::string passed_basp_messages(std::string_view input, basp::role role, std::size_t piece) {
  static auto& codec = *new test::caf_codec;  // never destroyed: an actor system needs thread-local data to stop
  basp::message_filter filter({role, codec.encode(test::numbered_node(1)), 7, 4096, 2});
  std::string passed;
  const auto decode = [&](std::vector<char>& header, std::vector<char>& payload) {
    BV_ASSERT(codec.can_decode(header, payload), "CAF reads exactly what the filter passes");
    passed.append(header.begin(), header.end()).append(payload.begin(), payload.end());
    return true;
  };
  for (std::size_t at = 0; at < input.size(); at += piece)
    if (const auto done = filter.read(input.substr(at, piece), decode); !done) return passed + done.error().code;
  return passed;
}

}  // namespace

void basp_stream(std::string_view input) {
  for (const auto role : {basp::role::server, basp::role::client})
    BV_ASSERT(
        passed_basp_messages(input, role, input.size()) == passed_basp_messages(input, role, 1 + input.size() % 13),
        "the result does not depend on how the stream is cut");
}

}  // namespace bv::fuzz
