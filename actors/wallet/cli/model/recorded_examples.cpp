// Reads the query by reflection. Its JSON is read from a tape, which converts numbers exactly.
#include "actors/wallet/cli/model/recorded_examples.hpp"

#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <utility>

namespace bv::training {
namespace {

constexpr std::size_t recorded_examples_max = 2'000'000;

struct page_request {
  std::string subject, limit, maturity_days, cursor;
};

result<schema::json_tape> ask_examples_page(rpc::node_client& node, const page_request& request,
                                            const tools::client_manner& how) {
  BV_ASSIGN(const auto* query, rpc::find_query(node, "ListBvFraudExamples"));
  schema::message_draft draft(query->parameters());
  draft.set_from_text("subject", request.subject);
  draft.set_from_text("limit", request.limit);
  draft.set_from_text("maturityDays", request.maturity_days);
  if (!request.cursor.empty()) draft.set_from_text("cursor", request.cursor);
  BV_ASSIGN(const auto parameters, draft.finish());
  const auto send = [&](rpc::answer_handler<bytes> handler) {
    node.ask_query(how.query_tenant, query->name(), parameters, std::move(handler));
  };
  BV_ASSIGN(const auto response, rpc::answer_to<bytes>(send, how.timeout));
  BV_ASSIGN(const auto text, schema::to_json(query->answer(), response));
  return schema::json_tape::parse(text);
}

/// A null without children if the member is absent.
const schema::json_node& page_member(const schema::json_node& object, std::string_view name) {
  static const schema::json_node absent{};
  const auto* const member = schema::find_member(object, name);
  return member ? *member : absent;
}

/// NaN is written as null.
double recorded_value(const schema::json_node& value) {
  if (value.of == schema::json_node::type::integer) return static_cast<double>(value.integer);
  if (value.of == schema::json_node::type::natural) return static_cast<double>(value.natural);
  return value.of == schema::json_node::type::real ? value.real : missing_value;
}

}  // namespace

result<std::vector<std::string>> recorded_features(rpc::node_client& node, const std::string& subject,
                                                   const tools::client_manner& how) {
  BV_ASSIGN(const auto page, ask_examples_page(node, {subject, "1", "0", ""}, how));
  std::vector<std::string> names;
  for (const auto& name : schema::children_of(page_member(page.root(), "features"))) names.emplace_back(name.text);
  return names;
}

result<example_set> recorded_examples(rpc::node_client& node, const std::string& subject, std::uint32_t maturity_days,
                                      const example_filter& filter, const tools::client_manner& how) {
  BV_ASSIGN(const auto available, recorded_features(node, subject, how));
  example_set examples;
  examples.features = filter.features.empty() ? available : filter.features;
  BV_ASSIGN(const auto columns, find_features(examples.features, available));
  page_request request{subject, "1000", std::to_string(maturity_days), ""};
  do {
    BV_ASSIGN(const auto page, ask_examples_page(node, request, how));
    for (const auto& item : schema::children_of(page_member(page.root(), "items"))) {
      BV_ASSIGN(const auto time, parse_rfc3339(page_member(item, "at").text));
      if (!filter.includes(time)) continue;
      examples.ids.emplace_back(page_member(item, "id").text);
      examples.times.push_back(to_rfc3339(time));
      examples.labels.push_back(page_member(item, "fraud").truth);
      const auto& values = page_member(item, "values");
      for (const auto column : columns)  // a row that is older than a feature lacks it
        examples.values.push_back(column < values.children ? recorded_value(schema::first_child(values)[column])
                                                           : missing_value);
    }
    if (examples.size() > recorded_examples_max)
      return failure(error_kind::invalid, "examples_invalid",
                     "there are more than 2,000,000 examples; select fewer with --since");
    request.cursor = page_member(page.root(), "nextCursor").text;
  } while (!request.cursor.empty());
  return examples;
}

}  // namespace bv::training
