#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "protocols/http/core/recipient.hpp"
#include "protocols/websocket/handshake.hpp"
#include "protocols/websocket/outlet.hpp"
#include "protocols/websocket/settings.hpp"

namespace bv::websocket {

/// What is spoken over one WebSocket. It lives and is called on its connection's thread, and must not block.
class conversation {
 public:
  virtual ~conversation() = default;
  /// `of` is text or binary. `message` is good during the call.
  virtual void on_message(std::string_view message, opcode of) = 0;
  /// While it is, nothing more is read.
  [[nodiscard]] virtual bool busy() const { return false; }
  /// What the outlet has not taken may be offered again.
  virtual void on_room() {}
  /// About twice a second.
  virtual void tick(http::time_point) {}
  /// The server stops: it is to close soon.
  virtual void leave() = 0;
};

using conversation_maker = std::function<std::unique_ptr<conversation>(std::shared_ptr<outlet> to)>;

/// For the answer to a handshake.
http::upgrade as_websocket(const settings& how, packing agreed, conversation_maker make);

}  // namespace bv::websocket
