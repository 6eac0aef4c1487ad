#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/schema/contract.hpp"
#include "protocols/grpc/proto/model.hpp"
#include "protocols/grpc/protobuf/codec.hpp"

namespace bv::grpc {

// The numbers of the fields that the platform adds. They never change.
namespace numbers {
enum command_request : std::uint32_t { id = own_numbers, request_id, expected_version, wait_seconds };
enum command_response : std::uint32_t { version = own_numbers + 1, events, replayed, location, finished };
enum event_item : std::uint32_t { cursor = own_numbers, envelope };
}  // namespace numbers

/// A method, and what of the contracts it is.
struct offer {
  enum class kind : std::uint8_t { command, state, history, events, all_events, query };
  kind is;
  std::string name = {};  ///< ecommerce.cart.v1.CartService/AddItem
  std::string doc = {};
  const schema::aggregate_contract* of = nullptr;
  const schema::command_type* command = nullptr;
  const schema::query_contract* query = nullptr;
  std::string id_field = "id";  ///< what its request calls the entity's id
};

struct described_services {
  proto_files files;
  std::vector<offer> offers;
  /// The whole name of each event's message.
  std::map<const schema::event_type*, std::string> event_messages;
};

/// A service for each aggregate, one for each other file with queries, and bitvelocity.v1.Events. The contracts must outlive it.
described_services services_of(const std::vector<const schema::aggregate_contract*>& aggregates,
                               const std::vector<const schema::query_contract*>& queries);

}  // namespace bv::grpc
