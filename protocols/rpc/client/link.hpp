#pragma once

#include <capnp/rpc-twoparty.h>
#include <kj/async-io.h>

#include <memory>
#include <string>

#include "protocols/rpc/batched_stream.hpp"
#include "protocols/rpc/client/remote_client.hpp"
#include "protocols/rpc/rpc.capnp.h"

namespace bv::rpc {

/// A connection to a node that has let us in. On the loop's thread.
class link {
 public:
  /// Connects and says hello. The promise breaks with an exception
  /// if nobody answers, and holds an error if the node refuses us.
  static kj::Promise<result<kj::Own<link>>> open(kj::AsyncIoContext& io, const std::string& address,
                                                 const remote_options& how);

  explicit link(kj::Own<kj::AsyncIoStream> socket);

  wire::Node::Client& node() { return *node_; }
  [[nodiscard]] const std::string& node_name() const { return node_name_; }
  [[nodiscard]] const std::string& own_tenant() const { return own_tenant_; }
  kj::Promise<void> until_lost() { return network_.onDisconnect(); }

 private:
  kj::Promise<result<void>> introduce(const remote_options& how);

  batched_stream socket_;
  capnp::TwoPartyVatNetwork network_;
  capnp::RpcSystem<capnp::rpc::twoparty::VatId> rpc_;
  std::string node_name_, own_tenant_;
  std::optional<wire::Node::Client> node_;
};

}  // namespace bv::rpc
