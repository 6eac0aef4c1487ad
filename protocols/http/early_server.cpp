#include "protocols/http/early_server.hpp"

#include <utility>

#include "protocols/http/core/problem.hpp"
#include "protocols/http/reply.hpp"

namespace bv::http {

result<std::unique_ptr<early_server>> early_server::start(core_options options, std::function<error()> why) {
  return listen(std::move(options), std::unique_ptr<early_server>(new early_server(std::move(why))));
}

result<std::unique_ptr<early_server>> early_server::start(core_options options, handler& app) {
  std::unique_ptr<early_server> made(new early_server({}));
  made->open(app);
  return listen(std::move(options), std::move(made));
}

result<std::unique_ptr<early_server>> early_server::listen(core_options options, std::unique_ptr<early_server> made) {
  BV_ASSIGN(made->listening_, core::start(std::move(options), *made));
  return made;
}

bool early_server::is_probe(const request& asked) const {
  if (const auto* const app = behind_.load(std::memory_order_acquire)) return app->is_probe(asked);
  return asked.where.path() == "/healthz" || asked.where.path() == "/readyz";
}

bool early_server::reads_as_it_comes(std::string_view path, std::string_view content_type) const {
  const auto* const app = behind_.load(std::memory_order_acquire);
  return app && app->reads_as_it_comes(path, content_type);
}

std::optional<response> early_server::refusal_for(std::string_view content_type, const error& why) const {
  const auto* const app = behind_.load(std::memory_order_acquire);
  return app ? app->refusal_for(content_type, why) : std::nullopt;
}

void early_server::on_request(const request& asked, responder answer) {
  if (auto* const app = behind_.load(std::memory_order_acquire)) return app->on_request(asked, std::move(answer));
  auto said = asked.where.path() == "/healthz" ? json_response(200, R"({"status":"ok"})") : problem(why_());
  said.add("Cache-Control", "no-store");
  answer.send(std::move(said));
}

}  // namespace bv::http
