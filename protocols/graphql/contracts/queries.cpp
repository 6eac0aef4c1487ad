#include <functional>
#include <map>

#include "base/schema/foreign/tape_builder.hpp"
#include "protocols/graphql/contracts/pages.hpp"
#include "protocols/graphql/contracts/workshop.hpp"

namespace bv::graphql {
namespace {

using answer_handler = std::function<void(result<fetched>)>;

void ask_query(const schema::query_contract& query, const asker& by, const schema::json_node* parameters,
               std::shared_ptr<const void> thing, answer_handler answer) {
  schema::message_draft draft(query.parameters());
  if (parameters) draft.set_body(*parameters);
  auto question = draft.finish();
  if (!question) return answer(failure(question.error()));
  by.door.query(by.who, query, *std::move(question), by.wanted,
                [thing = std::move(thing), answer = std::move(answer)](result<bytes> got) {
                  got ? answer(fetched{thing, *std::move(got)}) : answer(failure(got.error()));
                });
}

void ask_whole(const schema::query_contract& query, const step& at, answer_handler answer) {
  ask_query(query, *at.by, at.arguments, {std::shared_ptr<const void>(), &query}, std::move(answer));
}

void ask_page(const schema::query_contract& query, const paging& pages, const step& at, answer_handler answer) {
  using shape = schema::json_node::type;
  const auto* const first = at.argument("first");
  auto wanted =
      window::after(pages, at.text("after").value_or(""), first ? std::optional(first->integer) : std::nullopt);
  if (!wanted) return answer(failure(wanted.error()));
  const auto thing = std::make_shared<const window>(*std::move(wanted));
  schema::tape_builder parameters;
  parameters.open(shape::object, {});
  if (at.arguments)
    for (const auto& one : schema::children_of(*at.arguments))
      if (one.key != "first" && one.key != "after") parameters.copy(one, one.key);
  parameters.add(shape::integer, "limit").integer = thing->page_limit();
  if (!thing->page_cursor().empty()) parameters.add(shape::text, "cursor").text = thing->page_cursor();
  parameters.close();
  ask_query(query, *at.by, &parameters.root(), thing, std::move(answer));
}

template <class Member>
resolver cursor_by(Member member) {
  return {[member](std::string& out, const subject& on) { append_text(out, (on.as<window>().*member)(on.stored)); }};
}

const named_type& page_info_type(type_system& types) {
  auto& type =
      types.add(sort::object, "PageInfo", "Pagination is forward only. A short page is not necessarily the last.");
  type.fields.push_back({"hasNextPage", {types.truth, "!"}, {}, {[](std::string& out, const subject& on) {
                           append_truth(out, on.as<window>().has_next(on.stored));
                         }}});
  type.fields.push_back({"hasPreviousPage", {types.truth, "!"}, {}, {[](std::string& out, const subject& on) {
                           append_truth(out, on.as<window>().has_previous());
                         }}});
  type.fields.push_back({"startCursor", {types.text}, {}, cursor_by(&window::start_cursor)});
  type.fields.push_back(
      {"endCursor", {types.text}, "Pass as `after` to get the next page.", cursor_by(&window::end_cursor)});
  return type;
}

void each_edge(const step& at, const visit& each) {
  const auto [begin, end] = at.on.as<window>().shown(at.on.stored);
  for (auto row = begin; row < end; ++row) each({at.on.stored, at.on.thing, row});
}

void node_of_edge(const step& at, const visit& each) {
  each({at.on.as<window>().rows(at.on.stored)[static_cast<unsigned>(at.on.row)]});
}

void each_node(const step& at, const visit& each) {
  const auto rows = at.on.as<window>().rows(at.on.stored);
  const auto [begin, end] = at.on.as<window>().shown(at.on.stored);
  for (auto row = begin; row < end; ++row) each({rows[static_cast<unsigned>(row)]});
}

class query_maker {
 public:
  explicit query_maker(workshop& in) : in_(in) {}

  void add(const schema::query_contract& query) {
    field_def made{schema::camel_case(query.name()), {}, query.doc(), {}, in_.data.inputs(query.parameters())};
    if (const auto pages = paging::of(query)) {
      made.type = {&connection_type(query.answer(), *pages)};
      made.by.ask = std::bind_front(ask_page, std::cref(query), *pages);
      made.count = static_cast<std::uint32_t>(pages->limit->default_bits);
      for (auto& one : made.arguments) {
        if (one.name == "limit") one = {"first", {in_.types.integer, one.type.wraps}, one.doc, one.preset};
        if (one.name == "cursor")
          one = {"after", {in_.types.text}, "A cursor from this list. The other arguments must not change."};
      }
    } else {
      made.type = {&in_.data.output(query.answer())};
      made.by.ask = std::bind_front(ask_whole, std::cref(query));
    }
    in_.add_root(
        *in_.types.query, std::move(made), "queries",
        {.scope = query.scope(), .rejections = query.rejections(), .input = example_of(query.parameters(), true)});
  }

 private:
  const named_type& connection_type(const schema::struct_type& page, const paging& pages) {
    auto& known = connections_[in_.data.identity_of(page)];
    if (known) return *known;
    const auto& row = in_.data.output(*pages.items->structure);
    auto& edge = in_.types.add(sort::object, row.name + "Edge");
    edge.fields.push_back({"cursor", {in_.types.text, "!"}, {}, {[](std::string& out, const subject& on) {
                             append_text(out, on.as<window>().cursor_of(on.stored, on.row));
                           }}});
    edge.fields.push_back({"node", {&row, "!"}, {}, {.inner = node_of_edge}});
    auto& type = in_.types.add(sort::object, row.name + "Connection", page.doc());
    in_.data.add_fields(type, page, {pages.items->name, pages.next->name});
    add_own(type, {"nodes", {&row, "![!"}, {}, {.inner = each_node}, {}, 0});
    add_own(type, {"edges", {&edge, "![!"}, {}, {.inner = each_edge}, {}, 0});
    if (!page_info_) page_info_ = &page_info_type(in_.types);
    add_own(type, {"pageInfo", {page_info_, "!"}, {}, {.inner = itself}});
    return *(known = &type);
  }

  workshop& in_;
  const named_type* page_info_ = nullptr;
  std::map<std::string, const named_type*> connections_;
};

}  // namespace

void add_queries(workshop& in, const std::vector<const schema::query_contract*>& queries) {
  query_maker maker(in);
  for (const auto* one : queries) maker.add(*one);
}

}  // namespace bv::graphql
