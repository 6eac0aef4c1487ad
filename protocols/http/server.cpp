#include "protocols/http/server.hpp"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <thread>
#include <utility>

#include "protocols/edge/door/door.hpp"
#include "protocols/edge/listening_socket.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/http/core/core.hpp"
#include "protocols/http/early_server.hpp"
#include "protocols/http/front.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/http/places.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/http/static_endpoint.hpp"

namespace bv::http {
namespace {

constexpr unsigned blocking_threads = 2;            // for what takes its time: batches, documents
constexpr std::size_t blocking_waiting_max = 1024;  // questions that wait for such a thread; beyond: 429

static_assert(limits{}.streams_max == edge::default_streams_max);

/// `name` is a literal.
std::shared_ptr<edge::bulkhead> worker_queue(std::string_view name, const edge::environment& around) {
  return std::make_shared<edge::bulkhead>(edge::shared_limit{name, "too_many_queries", "queued requests", 1000, true},
                                          blocking_waiting_max, around.config.of<edge::shares>());
}

result<std::shared_ptr<tls::server_certificate>> certificate_of(const edge::environment& around) {
  const auto& files = around.config.of<tls::settings>();
  if (files.certificate.empty()) return nullptr;
  const auto tell = [log = around.log](const result<void>& renewed) {
    if (renewed) return log("a new certificate was loaded", {});
    log("cannot load the new certificate", {{"why", describe(renewed.error())}});
  };
  return tls::server_certificate::open(files, {protocols_spoken, tell});
}

result<core_options> sockets_of(const edge::environment& around) {
  BV_ASSIGN(auto certificate, certificate_of(around));
  const auto& chosen = around.config.of<settings>();
  const unsigned cores = std::max(1u, std::thread::hardware_concurrency());
  core_options options{.listen = to_text(chosen.listen),
                       .threads = std::min(chosen.threads == 0 ? cores : chosen.threads, io_threads_max),
                       .bounds = chosen.bounds,
                       .watch = around.watch,
                       .certificate = std::move(certificate),
                       .runs_shards = true,
                       .each = around.config.of<edge::shares>()};
  const auto& proxies = chosen.trusted_proxies;
  if (proxies.empty()) return options;
  options.each.exempt_addresses.insert(options.each.exempt_addresses.end(), proxies.begin(), proxies.end());
  options.client_of = [proxies](const request& asked) { return client_address(asked, proxies).address; };
  return options;
}

/// Where callers are checked, metrics are not everybody's. The format is OpenMetrics only if the client prefers it by name.
class metrics_endpoint final : public endpoint {
 public:
  metrics_endpoint(const edge::guard& door, const edge::environment& environment, edge::worker_pool& workers)
      : door_(door), environment_(environment), workers_(workers) {}
  std::string_view media_type() const override { return {}; }
  void serve(const call& asked) const override {
    const auto allowed =
        door_.callers().believes() ? result<void>() : door_.allow(asked.answer.who(), edge::element::metrics());
    if (!allowed) return asked.answer.fail(allowed.error());
    const auto accept = asked.asked.headers.joined("Accept");
    const bool is_openmetrics =
        named_weight(accept, "application/openmetrics-text") > named_weight(accept, "text/plain");
    answer_from_worker(workers_, asked.answer, [this, is_openmetrics]() -> result<response> {
      response page;
      if (environment_.metrics)
        page.body =
            environment_.metrics(is_openmetrics ? edge::metrics_format::openmetrics : edge::metrics_format::prometheus);
      page.add("Content-Type", is_openmetrics ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                                              : "text/plain; version=0.0.4; charset=utf-8");
      page.add("Cache-Control", "no-store");
      return page;
    });
  }

 private:
  const edge::guard& door_;
  const edge::environment& environment_;
  edge::worker_pool& workers_;
};

}  // namespace

struct server::parts {
  explicit parts(edge::environment given) : around(std::move(given)) {}

  const edge::environment around;
  edge::worker_pool blocking{blocking_threads, blocking_waiting_max, worker_queue("http_jobs", around)};
  // Probes wait behind no client's work.
  edge::worker_pool probes{1, blocking_waiting_max, worker_queue("probes", around)};
  route_table routes;
  http::places offered{routes, blocking};
  edge::door* door = nullptr;
  std::optional<front> entrance;
  std::atomic<bool> stopping{false};
  std::unique_ptr<early_server> listening;  // last: it ends first

  result<void> add_own_routes();
  result<std::string> readiness() const;
};

result<std::string> server::parts::readiness() const {
  if (stopping) return failure(error_kind::unavailable, "stopping", "the node is stopping");
  // Whatever keeps a node from serving, a probe is to hear the one thing that it knows.
  if (auto ready = around.ready ? around.ready() : result<void>(); !ready) {
    ready.error().kind = error_kind::unavailable;
    return failure(std::move(ready).error());
  }
  std::string warnings;
  if (around.warnings)
    for (const auto& code : around.warnings()) warnings.append(warnings.empty() ? "\"" : ",\"").append(code + '"');
  if (warnings.empty()) return std::string(R"({"status":"ready"})");
  return R"({"status":"ready","warnings":[)" + warnings + "]}";
}

result<void> server::parts::add_own_routes() {
  BV_TRY(routes.add(method::get, "/healthz", make_alive_endpoint()));
  BV_TRY(routes.add(method::get, "/readyz",
                    make_asking_endpoint(probes, "application/json", [this] { return readiness(); })));
  return routes.add(method::get, "/metrics", std::make_unique<metrics_endpoint>(door->entities(), around, probes));
}

server::server(edge::environment around) : parts_(std::make_unique<parts>(std::move(around))) {}

server::~server() {
  drain();
  stop();
}

result<void> server::wait(std::function<error()> why) {
  BV_ASSIGN(auto sockets, sockets_of(parts_->around));
  BV_ASSIGN(parts_->listening, early_server::start(std::move(sockets), std::move(why)));
  return {};
}

result<void> server::serve(edge::door& in) {
  auto& p = *parts_;
  const auto& chosen = p.around.config.of<settings>();
  p.door = &in;
  in.change_listeners_max(chosen.bounds.streams_max);
  p.entrance.emplace(p.routes, chosen, in.entities(), p.around.config.of<edge::shares>(), p.around.warn,
                     !p.around.config.of<tls::settings>().certificate.empty());
  BV_TRY(p.add_own_routes());
  if (p.listening) {
    p.listening->open(*p.entrance);
  } else {
    BV_ASSIGN(auto sockets, sockets_of(p.around));
    // Clients of an inherited socket have been waiting for this node, and would get a 503 during its recovery.
    if (std::getenv(edge::inherited_sockets_variable) != nullptr && p.around.ready)
      sockets.may_accept = [check = p.around.ready] {
        const auto ready = check();
        return ready || ready.error().code != "recovering";
      };
    BV_ASSIGN(p.listening, early_server::start(std::move(sockets), *p.entrance));
  }
  auto bound = chosen.listen;
  bound.port = port();
  p.around.log("serving", {{"address", to_text(bound)}});
  return {};
}

std::uint16_t server::port() const { return parts_->listening ? parts_->listening->sockets().port() : 0; }

const counters* server::counts() const { return parts_->listening ? &parts_->listening->sockets().counts() : nullptr; }

http::places* server::places() { return &parts_->offered; }

void server::take_up(const config::values& chosen) {
  const auto& bounds = chosen.of<settings>().bounds;
  if (parts_->listening) parts_->listening->sockets().change(bounds);
  if (!parts_->door) return;
  parts_->entrance->change(bounds);
  parts_->door->change_listeners_max(bounds.streams_max);
}

void server::announce_stop() { parts_->stopping = true; }

void server::drain() {
  parts_->stopping = true;
  if (parts_->listening) parts_->listening->sockets().stop();
}

void server::stop() {
  parts_->blocking.stop();
  parts_->probes.stop();
}

void server::measure(edge::metrics& page) const {
  const auto* const seen = counts();
  if (!seen) return;
  const auto number = [](const auto& value) { return static_cast<double>(value.load()); };
  page.gauge("http_connections_open", "Open connections.", number(seen->connections_open));
  page.gauge("http_streams_open", "Open event streams.", number(seen->streams_open));
  page.gauge("http_bodies_buffered_bytes", "Large request bodies in memory.", number(seen->bodies_buffered_bytes));
  page.counter("http_connections_total", "Connections accepted.", number(seen->connections_accepted));
  page.counter("http_connections_refused_total", "Connections rejected at the connection limit.",
               number(seen->connections_refused));
  page.counter("http_accept_failures_total", "Connections rejected because no file descriptor was available.",
               number(seen->accept_failures));
  page.counter("http_requests_total", "Requests.", number(seen->requests));
  page.counter("http_requests_refused_total", "Requests that were malformed or over a limit.",
               number(seen->requests_refused));
  page.counter("http_requests_timed_out_total", "Requests that ended with status 408 or 504.",
               number(seen->requests_timed_out));
  page.counter("http_clients_cut_off_total", "Clients disconnected for reading too slowly.",
               number(seen->clients_cut_off));
  page.histogram("http_request_seconds", "Request latency, without health checks and scrapes.",
                 seen->request_latency.read(), std::chrono::duration<double>(latency_ticks{1}).count());
  page.counter("http_requests_failed_total", "Requests that failed with a server error or a timeout.",
               static_cast<double>(seen->requests_failed.value()));
  edge::metrics::labelled classes;
  for (std::size_t i = 1; i < seen->answers_by_class.size(); ++i)
    classes.emplace_back(std::to_string(i) + "xx", number(seen->answers_by_class[i]));
  page.counters("http_answers_total", "Responses by status class.", "class", classes);
}

}  // namespace bv::http
