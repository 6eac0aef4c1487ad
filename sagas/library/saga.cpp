#include <bitvelocity/saga.hpp>

namespace bv {

reaction detail::react_by_name(std::string name, std::string event,
                               std::function<std::vector<call>(const happened<json_text>&)> respond) {
  auto on_event = [respond = std::move(respond)](const runtime::logged_event& logged,
                                                 bytes_view) -> result<std::vector<call>> {
    return respond(with_event(logged, json_text(logged.payload)));
  };
  return {.name = std::move(name), .type = {}, .respond = std::move(on_event), .event_name = std::move(event)};
}

}  // namespace bv
