#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/edge/door/door.hpp"
#include "protocols/grpc/calls/call.hpp"
#include "protocols/grpc/proto/services.hpp"

namespace bv::grpc {

/// Appends the fields of an aggregate's EventItem, but for its cursor. Errors: as put_struct().
result<void> put_event(std::string& out, const schema::aggregate_contract& of, const runtime::logged_event& event);

/// StreamEvents of any aggregate, and Events/Stream. An event is encoded once for all who listen in the same way.
class event_streams {
 public:
  /// Both must outlive it.
  event_streams(edge::door& in, const described_services& described);
  ~event_streams();

  /// `of` is null for the stream of all.
  result<void> serve(const schema::aggregate_contract* of, const call& it, std::string_view message) const;

 private:
  edge::door& door_;
  std::vector<std::unique_ptr<const edge::event_format>> formats_;  ///< typed, then of all; each in bytes, then in text
};

}  // namespace bv::grpc
