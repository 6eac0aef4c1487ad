#include "tests/protocols/grpc/interop_service.hpp"

#include "protocols/grpc/protobuf/wire.hpp"

namespace bv::grpc::test {
namespace {

constexpr std::size_t payload_size_bytes_max = 1024 * 1024;

entries fields_of(std::optional<std::string_view> message) {
  return entries::of(message.value_or("")).value_or(entries{});
}

/// A response with a Payload of so many zeros.
std::string with_payload(std::optional<std::uint64_t> size) {
  std::string out;
  put_message(out, 1, [&] { put_text(out, 2, std::string(size.value_or(0), '\0')); });
  return out;
}

std::string echoed(const http::request& asked, const std::string& name) {
  const auto said = asked.headers.find(name);
  return said ? name + ": " + std::string(*said) + "\r\n" : "";
}

status status_asked_for(const entries& request, std::string trailers) {
  const auto said = fields_of(request.text(7));
  return {static_cast<code>(said.number(1).value_or(0)), std::string(said.text(2).value_or("")), std::move(trailers)};
}

result<void> unary_call(const call& it, const http::request& asked, std::string_view message) {
  const auto request = fields_of(message);
  it.send([made = call::outcome{with_payload(request.number(2)), echoed(asked, "x-grpc-test-echo-initial"),
                                status_asked_for(request, echoed(asked, "x-grpc-test-echo-trailing-bin"))}] {
    return made;
  });
  return {};
}

result<method::dialog_maker> streaming_input_call(const call&, const http::request&) {
  return [](const outflow& to, http::response&) {
    const auto sum = std::make_shared<std::size_t>();
    return dialog{
        [sum](std::string_view message) { *sum += fields_of(fields_of(message).text(1)).text(2).value_or("").size(); },
        [sum, to] {
          std::string out;
          put_number(out, 1, *sum);
          to.send(out);
          to.finish({});
        }};
  };
}

result<method::dialog_maker> full_duplex_call(const call&, const http::request& asked) {
  return [initial = std::string(asked.headers.get("x-grpc-test-echo-initial")),
          trailers = echoed(asked, "x-grpc-test-echo-trailing-bin")](const outflow& to, http::response& head) {
    if (!initial.empty()) head.add("x-grpc-test-echo-initial", initial);
    return dialog{[to, trailers](std::string_view message) {
                    const auto request = fields_of(message);
                    if (const auto how = status_asked_for(request, trailers); how.is != code::ok) to.finish(how);
                    for (const auto& one : request.texts(2)) to.send(with_payload(fields_of(one).number(1)));
                  },
                  [to, trailers] { to.finish({.more = trailers}); }};
  };
}

result<void> echo(const call& it, const http::request&, std::string_view message) {
  it.send([said = std::string(message)]() mutable { return call::outcome{std::move(said)}; });
  return {};
}

}  // namespace

result<void> add_interop_service(method_table& to) {
  const std::string service = "grpc.testing.TestService/";
  BV_TRY(to.add(service + "Echo", {echo}));
  BV_TRY(to.add(service + "EmptyCall", {echo}));
  BV_TRY(to.add(service + "UnaryCall", {unary_call}));
  BV_TRY(to.add(service + "StreamingInputCall", {{}, streaming_input_call, payload_size_bytes_max}));
  BV_TRY(to.add(service + "StreamingOutputCall", {{}, full_duplex_call, payload_size_bytes_max}));
  return to.add(service + "FullDuplexCall", {{}, full_duplex_call, payload_size_bytes_max});
}

}  // namespace bv::grpc::test
