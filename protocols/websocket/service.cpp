#include "protocols/websocket/service.hpp"

#include "protocols/http/places.hpp"
#include "protocols/websocket/opening.hpp"
#include "protocols/websocket/session.hpp"

namespace bv::websocket {
namespace {

class socket_endpoint final : public http::endpoint {
 public:
  explicit socket_endpoint(served_node& node) : node_(node) {}

  std::string_view media_type() const override { return {}; }
  std::string_view wire() const override { return wire_name; }

  void serve(const http::call& call) const override {
    open(call, node_.door.callers(), node_.how, {"bv.v1", wire_name},
         [&node = node_](std::shared_ptr<outlet> to, visitor he) {
           return make_session(node, std::move(to), std::move(he.who), std::move(he.traced_by), std::move(he.address));
         });
  }

 private:
  served_node& node_;
};

class service final : public edge::service {
 public:
  explicit service(edge::environment around) : around_(std::move(around)) {}

  result<void> serve(edge::door& in) override {
    node_.reset(new served_node{in, around_.config.of<settings>(), around_.watch});
    return around_.http->routes.add(http::method::get, "/api/ws", std::make_unique<socket_endpoint>(*node_));
  }

  void measure(edge::metrics& page) const override {
    if (!node_) return;
    const auto& seen = node_->counted;
    page.gauge("websocket_connections_open", "Open connections.", static_cast<double>(seen.connections_open));
    page.counter("websocket_connections_total", "Connections accepted.", static_cast<double>(seen.connections));
    page.counter("websocket_messages_total", "Messages received from clients.", static_cast<double>(seen.messages));
    page.counter("websocket_messages_refused_total", "Client messages that were rejected with an error.",
                 static_cast<double>(seen.messages_refused));
  }

 private:
  const edge::environment around_;
  std::unique_ptr<served_node> node_;
};

}  // namespace

std::unique_ptr<edge::service> make_service(const edge::environment& around) {
  return std::make_unique<service>(around);
}

}  // namespace bv::websocket
