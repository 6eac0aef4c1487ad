#include "protocols/rest/state_endpoint.hpp"
#include "protocols/rest/leader_hint.hpp"

#include "base/hash.hpp"
#include "base/schema/file_answer.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/restricted/personal.hpp"
#include "protocols/edge/rights/public_images.hpp"
#include "protocols/http/core/problem.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"

namespace bv::rest {
namespace {

/// The caller may keep it, nobody between us may, and it is asked again each time: with the tag that costs little.
constexpr std::string_view revalidate = "private, no-cache";

/// An image can be replaced under its URL, so it is not immutable. A credential can select another tenant than the host
/// does, and many shared caches ignore `Vary: Cookie`: only responses to anonymous callers are public.
std::string_view image_cache_control(const edge::caller& who) {
  return who.is().shown == edge::proof::nothing ? "public, max-age=3600" : "private, max-age=3600";
}

/// What `?consistency=` asks for.
result<runtime::consistency> wanted_consistency(const target& where) {
  BV_ASSIGN(const auto said, where.one("consistency"));
  return http::consistency_named(said, "consistency");
}

/// Says of an answer that it may be old (a structured field, RFC 9651).
response marked(response answer, const std::optional<runtime::staleness>& stale) {
  if (!stale) return answer;
  return std::move(answer.add("Bv-Consistency", "stale;leader=" + std::string(stale->leader_known ? "?1" : "?0") +
                                                    ";behind=" + std::to_string(stale->batches_behind)));
}

/// 304 if the client has it already.
response tagged(response answer, std::string tag, std::string_view if_none_match,
                std::string_view cache_control = revalidate) {
  answer.add("Cache-Control", cache_control);
  answer.etag = std::move(tag);
  if (auto theirs = http::same_tag(if_none_match, answer.etag)) {
    answer.status = 304;
    answer.body.clear();
    answer.etag = *std::move(theirs);  // as the answer that they have says it, packed or not
  }
  return answer;
}

void serve_state(const environment& around, const schema::aggregate_contract& contract, const call& asked,
                 std::string_view id, bool must_exist) {
  auto entity = entity_key::make(asked.answer.who().tenant(), contract.name(), id);
  if (!entity) return asked.answer.fail(entity.error());
  const auto wanted = wanted_consistency(asked.asked.where);
  if (!wanted) return asked.answer.fail(wanted.error());
  const auto times = times_in(asked.asked.where);
  if (!times) return asked.answer.fail(times.error());
  // Erasure empties personal fields without a new version, so a client must not keep such a state.
  const bool erasable = !around.door.callers().believes() && schema::has_personal(contract.state());
  auto view = [erasable, entities = &around.door.entities(), answer = asked.answer, times = *times,
               contract = &contract, must_exist, entity = *entity,
               if_none_match = erasable ? std::string() : asked.asked.headers.joined("If-None-Match")](
                  result<runtime::entity_view> seen) {
    answer.send([=, seen = std::move(seen)] {
      if (!seen) return answer.problem_of(seen.error());
      if ((must_exist || seen->deleted) && !exists(*contract, *seen))
        return marked(answer.problem_of(edge::no_such_entity(entity)), seen->stale);
      const auto tag = http::version_tag(seen->version);
      if (http::same_tag(if_none_match, tag)) return marked(tagged({}, tag, if_none_match), seen->stale);
      auto body = schema::to_json(contract->state(), seen->state, times);
      if (!body) return answer.problem_of(body.error());
      auto found = http::json_response(200, *std::move(body));
      add_leader_hint(found, answer.who(), *entities, entity);
      return marked(tagged(std::move(found), tag, {}, erasable ? "no-store" : revalidate), seen->stale);
    });
  };
  around.door.entities().view(asked.answer.who(), {.entity = *std::move(entity), .wanted = *wanted}, std::move(view));
}

class state_endpoint final : public endpoint {
 public:
  state_endpoint(const environment& around, const schema::aggregate_contract& contract, schema::entity_source entity)
      : around_(around), contract_(contract), entity_(entity) {}

  void serve(const call& asked) const override {
    if (entity_ != schema::entity_source::principal)
      return serve_state(around_, contract_, asked, asked.values.front(), true);
    const auto caller = http::required_principal(asked.answer.who());
    if (!caller) return asked.answer.fail(caller.error());
    serve_state(around_, contract_, asked, *caller, false);
  }

 private:
  const environment& around_;
  const schema::aggregate_contract& contract_;
  const schema::entity_source entity_;
};

class any_state_endpoint final : public endpoint {
 public:
  explicit any_state_endpoint(const environment& around) : around_(around) {}

  void serve(const call& asked) const override {
    const auto* contract = around_.door.contracts().find(asked.values[0]);
    if (!contract) return asked.answer.fail(unknown_type(asked.values[0]));
    serve_state(around_, *contract, asked, asked.values[1], true);
  }

 private:
  const environment& around_;
};

class query_endpoint final : public endpoint {
 public:
  query_endpoint(const environment& around, const schema::query_contract& query) : around_(around), query_(query) {
    for (const auto& segment : query.route().segments)
      if (segment.is_parameter) parameters_.push_back(segment.text);
  }

  void serve(const call& asked) const override {
    schema::message_draft draft(query_.parameters());
    for (std::size_t i = 0; i < parameters_.size(); ++i) draft.set_from_text(parameters_[i], asked.values[i]);
    for (const auto& one : asked.asked.where.query())
      if (one.name != "consistency") draft.set_from_query(one.name, one.value);
    const auto wanted = wanted_consistency(asked.asked.where);
    if (!wanted) return asked.answer.fail(wanted.error());
    auto question = draft.finish();
    if (!question) return asked.answer.fail(question.error());
    around_.door.query(asked.answer.who(), query_, *std::move(question), *wanted,
                       [this, answer = asked.answer,
                        if_none_match = asked.asked.headers.joined("If-None-Match")](const result<bytes>& found) {
                         auto shown = found.and_then([this](const bytes& message) { return show(message); });
                         if (!shown) return answer.fail(shown.error());
                         auto tag = "W/\"" + to_hex(hash128(shown->body)) + "\"";
                         const bool cacheable = edge::is_public_image(around_.door.contracts(), query_);
                         answer.send(tagged(*std::move(shown), std::move(tag), if_none_match,
                                            cacheable ? image_cache_control(answer.who()) : revalidate));
                       });
  }
  /// A file has a type of its own, which is known when it is there.
  std::string_view media_type() const override { return query_.answers_file() ? "" : endpoint::media_type(); }

 private:
  result<response> show(bytes_view found) const {
    if (query_.answers_file()) {
      BV_ASSIGN(auto file, schema::file_in(query_, found));
      response answer;
      answer.add("Content-Type", file.media_type);
      // It may hold what users wrote: opened as a page, it runs nothing and fetches nothing.
      answer.add("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'");
      answer.body = std::move(file.content);
      return answer;
    }
    BV_ASSIGN(auto body, schema::to_json(query_.answer(), found, schema::instants::milliseconds));
    return http::json_response(200, std::move(body));
  }

  const environment& around_;
  const schema::query_contract& query_;
  std::vector<std::string> parameters_;
};

}  // namespace

result<schema::instants> times_in(const target& where) {
  BV_ASSIGN(const auto said, where.one("times"));
  if (!said || *said == "milliseconds") return schema::instants::milliseconds;
  if (*said == "exact") return schema::instants::exact;
  return failure(error_kind::invalid, "bad_parameter",
                 "times must be milliseconds (the default) or exact, not '" + std::string(*said) + "'", "times");
}

result<runtime::consistency> consistency_in(const target& where) { return wanted_consistency(where); }

std::unique_ptr<endpoint> make_state_endpoint(const environment& around, const schema::aggregate_contract& contract,
                                              const schema::route& route) {
  return std::make_unique<state_endpoint>(around, contract, route.entity);
}

std::unique_ptr<endpoint> make_any_state_endpoint(const environment& around) {
  return std::make_unique<any_state_endpoint>(around);
}

std::unique_ptr<endpoint> make_query_endpoint(const environment& around, const schema::query_contract& query) {
  return std::make_unique<query_endpoint>(around, query);
}

}  // namespace bv::rest
