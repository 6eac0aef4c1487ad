#include "tools/server/remote/view_query.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/signature.hpp"
#include "protocols/edge/json_text.hpp"
#include "runtime/common/listing.hpp"

namespace bv::remote {
namespace {

constexpr std::int64_t default_page_size = 50;

bytes integer_part(std::int64_t number) {
  return 'i' + common::ascending(static_cast<std::uint64_t>(number) ^ (std::uint64_t{1} << 63));
}

/// Ends with the bytes 0 and 1, so that no part starts with another.
bytes text_part(std::string_view text) {
  bytes part = "t";
  for (const char byte : text) part.append(1, byte).append(byte == 0 ? "\xff" : "");
  return part.append("\0\1", 2);
}

bytes instant_part(const json_value& time) { return integer_part(time.take(parse_rfc3339(time.text())).ns); }

bytes key_part(const json_value& value) {
  if (value.is(schema::json_node::type::text)) return text_part(value.node()->text);
  if (value.is(schema::json_node::type::object)) return instant_part(value["at"]);
  return integer_part(
      value.integer(std::numeric_limits<std::int64_t>::min(), std::numeric_limits<std::int64_t>::max()));
}

/// A parameter, the caller, or a constant.
struct key_source {
  const schema::field* parameter = nullptr;
  bool caller = false;
  bytes constant = {};
};

struct query_rule {
  std::shared_ptr<const declared_types> types;  ///< owns the contract
  const schema::query_contract* contract = nullptr;
  schema::type_pool pool;
  const schema::struct_type* response = nullptr;  ///< accepts sealed texts
  const schema::struct_type* item = nullptr;      ///< of a page; null if the response is one row
  bool descending = false, has_lag = false;
  std::vector<key_source> key;
};

class view_query final : public runtime::query_handler {
 public:
  view_query(std::shared_ptr<const query_rule> rule, std::shared_ptr<const runtime::projection_view> table)
      : rule_(std::move(rule)), table_(std::move(table)) {}

  const schema::query_contract& contract() const override { return *rule_->contract; }
  void when_caught_up(const std::function<void(result<void>)>& done) const override { table_->when_caught_up(done); }

  result<bytes> answer(bytes_view message, const runtime::asking& from, std::string_view tenant) const override {
    BV_ASSIGN(const auto text, schema::to_json(contract().parameters(), message));
    BV_TRY(schema::to_message(contract().parameters(), text));  // not every protocol has checked the limits
    const auto status = table_->status();
    if (!from.accepts_stale) BV_TRY(check_running(status));
    BV_ASSIGN(const auto tape, schema::json_tape::parse(text));
    json_fault fault;
    const json_value parameters(tape.root(), fault);
    auto key = bytes(tenant) + '/';
    const bool complete = append_key(key, parameters, from);
    if (fault) return failure(error_kind::invalid, "number_out_of_range", *fault);
    if (!complete && !rule_->item) return no_row();

    BV_ASSIGN(auto json, rule_->item ? read_page(key, parameters) : read_row(key + '.'));
    if (rule_->has_lag) json.insert(1, "\"lag\":" + std::to_string(status.events_behind) + (json == "{}" ? "" : ","));
    auto response = schema::to_message(*rule_->response, json);
    if (response) return response;
    // The rows of the previous revision are served meanwhile.
    if (status.rebuilding)
      return failure(error_kind::unavailable, "projection_not_ready",
                     "the read model " + status.name + " is being rebuilt; retry shortly");
    return failure(error_kind::internal, "handler_failed", "a row does not fit the query's response",
                   describe(response.error()));
  }

 private:
  static tl::unexpected<error> no_row() {
    return failure(error_kind::not_found, "not_found", "the read model has no matching result");
  }

  /// False if the key ends early, at an omitted parameter.
  bool append_key(bytes& key, const json_value& parameters, const runtime::caller& from) const {
    for (const auto& source : rule_->key) {
      if (!source.parameter) {
        key += source.caller ? text_part(signature::of(from.principal).principal) : source.constant;
        continue;
      }
      const auto value = parameters[source.parameter->name];
      if (!value) return false;
      key += source.parameter->instant ? instant_part(value) : key_part(value);
    }
    return true;
  }

  static result<std::string> fields_of(std::string_view row, const schema::struct_type& type) {
    BV_ASSIGN(const auto tape, schema::json_tape::parse(row));
    std::string json;
    append_node(json, tape.root(), &type);
    return json;
  }

  result<std::string> read_row(const bytes& key) const {
    BV_ASSIGN(const auto row, table_->get(key));
    return row ? fields_of(*row, *rule_->response) : no_row();
  }

  result<std::string> read_page(const bytes& prefix, const json_value& parameters) const {
    const auto requested = parameters["limit"];
    const auto limit = requested.is(schema::json_node::type::integer) ? requested.node()->integer : 0;
    edge::json_text out;
    out.open('{').open('[', "items");
    const auto add = [&](const common::index_entry& entry) -> result<bool> {
      BV_ASSIGN(const auto item, fields_of(entry.value, *rule_->item));
      out.raw({}, item);
      return true;
    };
    const auto size =
        std::min(static_cast<std::size_t>(limit > 0 ? limit : default_page_size), common::rows_per_request_max);
    BV_ASSIGN(const auto next,
              common::fill_page(*table_, {.prefix = prefix, .descending = rule_->descending},
                                rule_->descending ? 'd' : 'a', parameters["cursor"].text_or(""), size, add));
    out.close(']');
    if (next) out.text("nextCursor", *next);
    return out.close('}').take();
  }

  const std::shared_ptr<const query_rule> rule_;
  const std::shared_ptr<const runtime::projection_view> table_;
};

key_source read_key_source(const schema::struct_type& parameters, const json_value& part) {
  if (!part.is(schema::json_node::type::object)) return {.constant = key_part(part)};
  part.allow_only({"parameter", "caller"});
  if (part["caller"].flag()) return {.caller = true};
  const auto* const field = parameters.find_shown(part["parameter"].text());
  const bool usable =
      field != nullptr && !field->personal &&
      (schema::is_integer(field->of) || field->of == schema::kind::text || field->of == schema::kind::enumeration);
  if (!usable) part["parameter"].reject("must name a text, enum, integer or instant of " + parameters.name());
  return {.parameter = field};
}

/// The struct of a page's items, or null if the query cannot be paged.
const schema::struct_type* item_of(const schema::struct_type& parameters, const schema::struct_type& response) {
  const auto is_text = [](const schema::field* field) { return field != nullptr && field->of == schema::kind::text; };
  const auto* const items = response.find("items");
  const bool paged = is_text(parameters.find("cursor")) && is_text(response.find("nextCursor"));
  return paged && items && items->of == schema::kind::list ? items->structure : nullptr;
}

}  // namespace

bytes row_key(std::string_view tenant, const json_value& parts) {
  auto key = bytes(tenant) + '/';
  for (const auto& part : parts.elements()) key += key_part(part);
  if (!parts) parts.reject("must be an array");
  return key + '.';
}

make_query make_view_query(const std::shared_ptr<const declared_types>& types, const schema::struct_type& row,
                           std::string_view name, const json_value& rule) {
  const auto query = std::make_shared<query_rule>();
  query->types = types;
  query->contract = rule.take(types->find_query(name));
  if (!query->contract) return {};
  const auto& parameters = query->contract->parameters();
  query->response = unveiled(query->pool, query->contract->answer());
  const bool paged = static_cast<bool>(rule["page"]);
  paged ? rule.allow_only({"page", "descending"}) : rule.allow_only({"get"});
  if (!paged && !rule["get"]) rule.reject("must have `get` or `page`");
  query->descending = rule["descending"].flag();
  for (const auto& part : rule[paged ? "page" : "get"].elements())
    query->key.push_back(read_key_source(parameters, part));
  if (paged) query->item = item_of(parameters, *query->response);
  if (paged && !query->item)
    rule.reject(
        "a page needs the parameter `cursor`, and a response with `items` (a list of structs) and `nextCursor`");

  query->has_lag = query->response->find("lag") != nullptr && (paged || row.find("lag") == nullptr);
  const auto& shown = query->item ? *query->item : *query->response;
  for (const auto& field : shown.fields()) {
    if (!paged && query->has_lag && field.name == "lag") continue;
    const auto* const stored = row.find(field.name);
    if (!stored || stored->of != field.of || stored->element != field.element || stored->instant != field.instant)
      rule.reject(shown.name() + "." + field.name + " needs a field with the same name and type in " + row.name());
  }
  return [query](auto table) { return std::make_unique<view_query>(query, std::move(table)); };
}

}  // namespace bv::remote
