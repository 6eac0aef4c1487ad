// Prometheus's remote read with responses of the type SAMPLES. Prometheus evaluates PromQL itself, and asks only for
// the samples of the series that match. The messages, by their field numbers:
//
//     ReadRequest   1 Query…  2 accepted response types      ReadResponse  1 QueryResult…
//     Query         1 start  2 end  3 LabelMatcher…          QueryResult   1 TimeSeries…
//     LabelMatcher  1 type  2 name  3 value                  TimeSeries    1 Label…  2 Sample…
//     Label         1 name  2 value                          Sample        1 value  2 time
//
// Times are milliseconds since 1970, and both ends of a range are inclusive.
#include "actors/devices/adapters/telemetry/remote_read.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <bitvelocity/adapter/protobuf.hpp>

#include "actors/devices/telemetry/contracts/numbers.hpp"

namespace bv::telemetry {
namespace {

constexpr std::size_t read_queries_max = 8;

tl::unexpected<error> invalid_read(std::string message) {
  return failure(error_kind::invalid, "remote_read_invalid", std::move(message));
}

result<std::string> parse_matcher(std::string_view message) {
  constexpr std::array operators{"= ", "!= ", "=~ ", "!~ "};
  BV_ASSIGN(const auto fields, grpc::entries::of(message));
  const auto type = fields.number(1).value_or(0);
  const auto name = fields.text(2).value_or("");
  if (type >= operators.size() || name.find_first_of("=!") != name.npos)
    return invalid_read("a matcher has an unknown type or an invalid label");
  return std::string(name).append(operators[type]).append(fields.text(3).value_or(""));
}

result<series::select_bv_series> parse_read_query(std::string_view message) {
  BV_ASSIGN(const auto fields, grpc::entries::of(message));
  // The time 0 would stand for an absent one, and no point is that old.
  const auto time_ms = [&](std::uint32_t number) {
    return std::clamp<std::int64_t>(static_cast<std::int64_t>(fields.number(number).value_or(0)), 1, time_ms_max);
  };
  series::select_bv_series query{.from = from_ms(time_ms(1)), .until = from_ms(std::max(time_ms(1), time_ms(2) + 1))};
  for (const auto& matcher : fields.texts(3)) {
    BV_ASSIGN(query.match.emplace_back(), parse_matcher(matcher));
  }
  return query;
}

/// The types may be packed. A request without any accepts samples, whose type is 0.
bool accepts_samples(const grpc::entries& request) {
  bool names_any = false;
  for (const auto& field : request.all) {
    if (field.number != 2) continue;
    names_any = true;
    if (field.type == grpc::wire_type::sized ? field.data.find('\0') != field.data.npos : field.bits == 0) return true;
  }
  return !names_any;
}

/// Runs the queries of a request one after another.
struct read_job : std::enable_shared_from_this<read_job> {
  read_job(edge::door& door, const schema::query_contract& query, http::reply to,
           std::vector<series::select_bv_series> all)
      : node(door), contract(query), reply(std::move(to)), queries(std::move(all)) {}

  void run_next() {
    if (done < queries.size())
      return node.query(reply.who(), contract, encode(queries[done]), runtime::consistency::linearizable,
                        [self = shared_from_this()](const result<bytes>& encoded) { self->on_result(encoded); });
    http::response response;
    response.body = http::snappy_compress(message);
    reply.send(std::move(response.add("Content-Type", "application/x-protobuf").add("Content-Encoding", "snappy")));
  }

  void on_result(const result<bytes>& encoded) {
    series::bv_selected_series_list selected;
    if (const auto decoded = encoded.and_then([&](const bytes& data) { return decode(data, selected); }); !decoded)
      return reply.fail(decoded.error());
    append_query_result(message, selected);
    ++done;
    run_next();
  }

  edge::door& node;
  const schema::query_contract& contract;
  const http::reply reply;
  const std::vector<series::select_bv_series> queries;
  std::size_t done = 0;
  std::string message;
};

class remote_read_endpoint final : public http::endpoint {
 public:
  remote_read_endpoint(edge::door& node, const schema::query_contract& contract) : node_(node), contract_(contract) {}

  std::string_view media_type() const override { return {}; }
  bool changes(const http::request&) const override { return false; }

  void serve(const http::call& call) const override {
    auto queries = parse_read_request(call.asked.body);
    if (!queries) return call.answer.fail(queries.error());
    std::make_shared<read_job>(node_, contract_, call.answer, *std::move(queries))->run_next();
  }

 private:
  edge::door& node_;
  const schema::query_contract& contract_;
};

}  // namespace

result<std::vector<series::select_bv_series>> parse_read_request(std::string_view message) {
  BV_ASSIGN(const auto fields, grpc::entries::of(message));
  if (!accepts_samples(fields)) return invalid_read("the request must accept the response type SAMPLES");
  const auto encoded = fields.texts(1);
  if (encoded.empty() || encoded.size() > read_queries_max)
    return invalid_read("a request has 1 to " + std::to_string(read_queries_max) + " queries");
  std::vector<series::select_bv_series> queries;
  for (const auto& query : encoded) {
    BV_ASSIGN(queries.emplace_back(), parse_read_query(query));
  }
  return queries;
}

void append_query_result(std::string& response, const series::bv_selected_series_list& selected) {
  const auto put_series = [&](const series::bv_selected_series& one) {
    for (const auto& label : one.labels)
      grpc::put_message(response, 1, [&] {
        grpc::put_text(response, 1, label.key);
        grpc::put_text(response, 2, label.value);
      });
    for (std::size_t i = 0; i < one.values.size(); ++i)
      grpc::put_message(response, 2, [&] {
        grpc::put_tag(response, 1, grpc::wire_type::fixed64);
        grpc::put_bits(response, grpc::wire_type::fixed64, std::bit_cast<std::uint64_t>(one.values[i]));
        grpc::put_number(response, 2, static_cast<std::uint64_t>(one.times_ms[i]));
      });
  };
  grpc::put_message(response, 1, [&] {
    for (const auto& one : selected.items) grpc::put_message(response, 1, [&] { put_series(one); });
  });
}

result<void> add_remote_read(http::route_table& routes, edge::door& node) {
  BV_ASSIGN(const auto* const contract, node.find_query(contract_of(series::select_bv_series{}).name()));
  return routes.add_default(http::method::post, "/api/bv/telemetry/prometheus/read",
                            std::make_unique<remote_read_endpoint>(node, *contract));
}

}  // namespace bv::telemetry
