#include "protocols/rpc/client/link.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include "protocols/local/socket_path.hpp"
#include "protocols/rpc/tls.hpp"
#include "protocols/rpc/wire_values.hpp"

namespace bv::rpc {
namespace {

/// KJ_EXCEPTION would put the expression before its value.
kj::Exception failed(const std::string& why) {
  return {kj::Exception::Type::FAILED, __FILE__, __LINE__, kj::heapString(why.c_str())};
}

constexpr std::string_view local_prefix = "unix:";

std::string host_of(const std::string& address) {
  const auto host = address.substr(0, address.rfind(':'));
  return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

kj::Promise<kj::Own<kj::AsyncIoStream>> dial(kj::AsyncIoContext& io, std::string address) {
  auto name = std::make_shared<std::optional<local::socket_path>>();
  if (address.starts_with(local_prefix)) {
    auto found = local::socket_path::of(address.substr(local_prefix.size()));
    if (!found) kj::throwFatalException(failed(found.error().message));
    name->emplace(*std::move(found));
    address = std::string(local_prefix) + (*name)->name();
  }
  return io.provider->getNetwork()
      .parseAddress(address)
      .then([](kj::Own<kj::NetworkAddress>&& where) { return where->connect().attach(kj::mv(where)); })
      .then([name](kj::Own<kj::AsyncIoStream>&& socket) {
        const int on = 1;
        try {
          socket->setsockopt(IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        } catch (const kj::Exception&) {
          // A Unix socket never waits for more.
        }
        return kj::mv(socket);
      });
}

kj::Promise<kj::Own<kj::AsyncIoStream>> secure(kj::Own<kj::AsyncIoStream> socket, const std::string& address,
                                               const tls_options& how) {
  auto context = client_tls(how.authority);
  if (!context) kj::throwFatalException(failed(describe(context.error())));
  const auto name = how.name.empty() ? host_of(address) : how.name;
  if (in6_addr number;
      ::inet_pton(AF_INET, name.c_str(), &number) == 1 || ::inet_pton(AF_INET6, name.c_str(), &number) == 1)
    kj::throwFatalException(failed("certificates are verified by name, but " + name +
                                   " is an IP address: specify the node's name with --tls-name"));
  auto secured = (*context)->wrapClient(kj::mv(socket), name);
  return secured.attach(*std::move(context), kj::heapString(name));
}

}  // namespace

link::link(kj::Own<kj::AsyncIoStream> socket)
    : socket_(kj::mv(socket)),
      network_(socket_, capnp::rpc::twoparty::Side::CLIENT, answer_bounds()),
      rpc_(capnp::makeRpcClient(network_)) {}

kj::Promise<result<kj::Own<link>>> link::open(kj::AsyncIoContext& io, const std::string& address,
                                              const remote_options& how) {
  auto socket = dial(io, address);
  if (how.tls)
    socket = socket.then(
        [&how, address](kj::Own<kj::AsyncIoStream>&& plain) { return secure(kj::mv(plain), address, *how.tls); });
  return socket.then([&how](kj::Own<kj::AsyncIoStream>&& ready) {
    auto made = kj::heap<link>(kj::mv(ready));
    auto introduced = made->introduce(how);
    return introduced.then([made = kj::mv(made)](result<void> outcome) mutable -> result<kj::Own<link>> {
      if (!outcome) return failure(outcome.error());
      return kj::mv(made);
    });
  });
}

kj::Promise<result<void>> link::introduce(const remote_options& how) {
  capnp::MallocMessageBuilder whom(4);
  auto id = whom.initRoot<capnp::rpc::twoparty::VatId>();
  id.setSide(capnp::rpc::twoparty::Side::SERVER);
  auto hello = rpc_.bootstrap(id).castAs<wire::Door>().helloRequest();
  hello.setMajor(wire::MAJOR);
  hello.setMinor(wire::MINOR);
  hello.setPrincipal(how.principal);
  hello.setProgram(how.program);
  hello.setToken(how.token);
  return hello.send().then(
      [this, with_token = !how.token.empty()](capnp::Response<wire::Door::HelloResults>&& answer) -> result<void> {
        auto greeting = answer.getGreeting();
        if (greeting.isRefused()) return failure(read(greeting.getRefused()));
        constexpr std::uint16_t minor_with_tokens = 2;  // an earlier node would take him for anonymous
        if (with_token && greeting.getMinor() < minor_with_tokens)
          return failure(error_kind::invalid, "rpc_version_unsupported", "this node's version does not support tokens");
        node_name_ = text_of(greeting.getNodeName());
        own_tenant_ = text_of(greeting.getOwnTenant());
        node_.emplace(greeting.getNode());
        return {};
      });
}

}  // namespace bv::rpc
