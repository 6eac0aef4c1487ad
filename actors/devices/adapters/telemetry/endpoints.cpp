#include "actors/devices/adapters/telemetry/endpoints.hpp"

#include <algorithm>
#include <bitvelocity/adapter/http.hpp>
#include <bitvelocity/adapter/protocol.hpp>
#include <functional>
#include <memory>
#include <utility>

namespace bv::telemetry {
namespace {

struct route_environment {
  edge::worker_pool& blocking;
  const edge::guard& gateway;
  const ingestor& store;
};

/// A request's data, which outlives the request.
struct owned_batch {
  std::string device, payload;
  std::optional<duration> precision;
  std::string bucket = {};
};

using renderer = void (*)(const http::reply&, const write_outcome&);

/// InfluxDB 2 has `bucket`. Version 1 has a database and a retention policy, which version 2 joins with a slash.
result<std::string> bucket_named_by(const http::request& request) {
  BV_ASSIGN(const auto bucket, request.where.one("bucket"));
  if (bucket) return std::string(*bucket);
  BV_ASSIGN(const auto database, request.where.one("db"));
  BV_ASSIGN(const auto policy, request.where.one("rp"));
  std::string name(database.value_or(""));
  if (!name.empty() && policy && !policy->empty() && *policy != "autogen") name.append("/").append(*policy);
  return name;
}

result<std::shared_ptr<const owned_batch>> batch_of(const http::request& request, std::string_view device) {
  owned_batch batch{std::string(device), std::string(request.body), {}};
  BV_ASSIGN(batch.bucket, bucket_named_by(request));
  BV_ASSIGN(const auto precision, request.where.one("precision"));
  if (precision && !precision->empty()) {
    BV_ASSIGN(batch.precision, parse_precision(*precision));
  }
  return std::make_shared<const owned_batch>(std::move(batch));
}

/// A large batch is parsed on a worker, because the connection's thread has other clients.
void write_batch(const route_environment& env, const edge::caller& who, std::shared_ptr<const owned_batch> batch,
                 const http::reply& reply, renderer render) {
  constexpr std::size_t inline_bytes_max = 4096;
  if (const auto counted = env.gateway.count(who, true); !counted) return reply.fail(counted.error());
  const bool small = batch->payload.size() <= inline_bytes_max;
  auto write = [&store = env.store, who, batch = std::move(batch), reply, render] {
    store.ingest(who, {batch->device, batch->payload, batch->precision, batch->bucket},
                 [reply, render](const result<write_outcome>& outcome) {
                   outcome ? render(reply, *outcome) : reply.fail(outcome.error());
                 });
  };
  if (small) return write();
  http::run_for_client(env.blocking, reply, std::move(write));
}

http::response no_content() {
  http::response empty;
  empty.status = 204;
  return empty;
}

std::function<void(result<void>)> respond_when_done(const http::reply& reply) {
  return [reply](const result<void>& done) { done ? reply.send(no_content()) : reply.fail(done.error()); };
}

void respond_with_counts(const http::reply& reply, const write_outcome& outcome) {
  reply.send([outcome] {
    edge::json_text json;
    json.open('{').number("accepted", outcome.accepted).number("rejected", outcome.rejected);
    if (outcome.ignored > 0) json.number("ignored", outcome.ignored);
    json.open('[', "rejections");
    for (const auto& one : outcome.examples)
      json.open('{')
          .text("device", one.device)
          .text("series", one.series)
          .text("code", one.code)
          .text("message", one.message)
          .close('}');
    return http::json_response(200, json.close(']').close('}').take());
  });
}

/// Clients such as Telegraf do not repeat a batch after a 400 that says "partial write".
void respond_as_influxdb(const http::reply& reply, const write_outcome& outcome) {
  auto response = no_content();
  if (outcome.rejected > 0) {
    const auto message =
        "partial write: " + outcome.examples.front().message + " dropped=" + std::to_string(outcome.rejected);
    edge::json_text json;
    // Version 1 calls the text `error`, and version 2 `message`.
    json.open('{').text("code", "invalid").text("message", message).text("error", message).close('}');
    response = http::json_response(400, json.take());
  }
  if (outcome.ignored > 0) response.add("X-Points-Ignored", std::to_string(outcome.ignored));
  reply.send(std::move(response));
}

/// InfluxDB's clients call `/ping` or `/health` before they write, and select their API by the version.
class influxdb_status_endpoint final : public http::endpoint {
 public:
  explicit influxdb_status_endpoint(bool has_body) : has_body_(has_body) {}

  std::string_view media_type() const override { return {}; }
  http::visitors is_for() const override { return http::visitors::anybody; }

  void serve(const http::call& call) const override {
    auto response = has_body_ || call.asked.where.parameter("verbose") == "true"
                        ? http::json_response(200, R"({"name":"bitvelocity","message":"ready for writes",)"
                                                   R"("status":"pass","checks":[],"version":"2.0.0"})")
                        : no_content();
    call.answer.send(std::move(response.add("X-Influxdb-Version", "2.0.0").add("X-Influxdb-Build", "BitVelocity")));
  }

 private:
  const bool has_body_;
};

class batch_endpoint final : public http::endpoint {
 public:
  explicit batch_endpoint(route_environment env) : env_(env) {}

  void serve(const http::call& call) const override {
    auto batch = batch_of(call.asked, call.values.empty() ? std::string_view() : call.values.front());
    if (!batch) return call.answer.fail(batch.error());
    write_batch(env_, call.answer.who(), *std::move(batch), call.answer, respond_with_counts);
  }

 private:
  const route_environment env_;
};

/// InfluxDB's clients send `Authorization: Token …`, so this endpoint identifies its callers itself.
class influxdb_endpoint final : public http::endpoint {
 public:
  influxdb_endpoint(route_environment env, std::shared_ptr<edge::bulkhead> kept_bytes)
      : env_(env), kept_bytes_(std::move(kept_bytes)) {}

  std::string_view media_type() const override { return {}; }
  http::visitors is_for() const override { return http::visitors::anybody; }

  void serve(const http::call& call) const override {
    constexpr std::string_view scheme = "Token ";
    std::string authorization(call.asked.headers.get("Authorization"));
    if (http::same_token(std::string_view(authorization).substr(0, scheme.size()), scheme))
      authorization.replace(0, scheme.size(), "Bearer ");
    const auto& callers = env_.gateway.callers();
    edge::credential shown{
        .wire = "http", .token = http::bearer_token(authorization, callers), .address = call.answer.address()};
    shown.certified = call.asked.certified;
    shown.host = call.asked.headers.get("Host");
    const auto who = callers.identify(shown);
    edge::credentials::takes_time(who) ? identify_later(call, shown) : write(env_, call.asked, who, call.answer);
  }

 private:
  static void write(const route_environment& env, const http::request& request, const result<edge::caller>& who,
                    const http::reply& reply) {
    auto batch =
        who.and_then([&](const edge::caller& known) { return http::check_origin(request, known); }).and_then([&] {
          return batch_of(request, {});
        });
    batch ? write_batch(env, *who, *std::move(batch), reply, respond_as_influxdb) : reply.fail(batch.error());
  }

  /// Anybody can cause a lookup, so the bodies that wait for one are limited, as on the other routes.
  void identify_later(const http::call& call, const edge::credential& shown) const {
    const auto place = kept_bytes_->hold(call.answer.claimant(kept_bytes_->each()), call.asked.body.size());
    if (!place) return call.answer.fail(place.error());
    const auto kept = std::make_shared<const http::kept_request>(call.asked);
    env_.gateway.callers().identify(
        shown, [env = env_, held = *place, kept, reply = call.answer](const result<edge::caller>& who) {
          write(env, kept->get(), who, reply);
        });
  }

  const route_environment env_;
  const std::shared_ptr<edge::bulkhead> kept_bytes_;  ///< of the bodies whose callers are being looked up
};

/// A misspelled parameter must not delete more than was meant.
result<void> check_deletion(const route_environment& env, const http::call& call,
                            std::initializer_list<std::string_view> known, const char* advice) {
  for (const auto& parameter : call.asked.where.query())
    if (std::ranges::find(known, parameter.name) == known.end())
      return failure(error_kind::invalid, "unknown_field", advice, std::string(parameter.name));
  return env.gateway.count(call.answer.who(), true);
}

class forget_endpoint final : public http::endpoint {
 public:
  explicit forget_endpoint(route_environment env) : env_(env) {}

  void serve(const http::call& call) const override {
    const auto series = check_deletion(env_, call, {"series"}, "the only parameter is series").and_then([&] {
      return call.asked.where.one("series");
    });
    if (!series) return call.answer.fail(series.error());
    env_.store.forget(call.answer.who(), call.values.front(), std::optional<std::string>(*series),
                      respond_when_done(call.answer));
  }

 private:
  const route_environment env_;
};

class delete_range_endpoint final : public http::endpoint {
 public:
  explicit delete_range_endpoint(route_environment env) : env_(env) {}

  void serve(const http::call& call) const override {
    auto range = range_named_by(call);
    if (!range) return call.answer.fail(range.error());
    env_.store.delete_range(call.answer.who(), *std::move(range), respond_when_done(call.answer));
  }

 private:
  [[nodiscard]] result<partition::delete_range> range_named_by(const http::call& call) const {
    constexpr const char* advice = "the parameters are series, from and until, and all are required";
    BV_TRY(check_deletion(env_, call, {"series", "from", "until"}, advice));
    const auto required = [&](const char* name) -> result<std::string_view> {
      BV_ASSIGN(const auto value, call.asked.where.one(name));
      if (!value) return failure(error_kind::invalid, "range_incomplete", advice, name);
      return *value;
    };
    BV_ASSIGN(const auto series, required("series"));
    BV_ASSIGN(const auto from, required("from").and_then(parse_rfc3339));
    BV_ASSIGN(const auto until, required("until").and_then(parse_rfc3339));
    if (until < from) return failure(error_kind::invalid, "window_empty", "until must not be before from", "until");
    return partition::delete_range{std::string(call.values.front()), std::string(series), from, until};
  }

  const route_environment env_;
};

}  // namespace

result<void> add_routes(const http::places& port, const edge::guard& gateway, const ingestor& store,
                        const edge::shares& each) {
  const route_environment env{port.blocking, gateway, store};
  const auto add = std::bind_front(&http::route_table::add_default, &port.routes);
  for (const char* path : {"/api/bv/telemetry", "/api/bv/telemetry/devices/{device}"})
    BV_TRY(add(http::method::post, path, std::make_unique<batch_endpoint>(env)));
  constexpr std::size_t kept_bytes_max = std::size_t{64} << 20;
  constexpr edge::shared_limit limit{"look_up_bodies", "overloaded", "memory for requests that wait for authentication",
                                     1000, true};
  const auto kept_bytes = std::make_shared<edge::bulkhead>(limit, kept_bytes_max, each);
  for (const char* path : {"/api/v2/write", "/write"})
    BV_TRY(add(http::method::post, path, std::make_unique<influxdb_endpoint>(env, kept_bytes)));
  BV_TRY(add(http::method::get, "/ping", std::make_unique<influxdb_status_endpoint>(false)));
  BV_TRY(add(http::method::get, "/health", std::make_unique<influxdb_status_endpoint>(true)));
  BV_TRY(add(http::method::remove, "/api/bv/telemetry/devices/{device}/points",
             std::make_unique<delete_range_endpoint>(env)));
  return add(http::method::remove, "/api/bv/telemetry/devices/{device}/series", std::make_unique<forget_endpoint>(env));
}

}  // namespace bv::telemetry
