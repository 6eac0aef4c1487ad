#pragma once

#include <initializer_list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/foreign/type_home.hpp"
#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {

/// The structs and enums of contracts as types, each once. What one is called depends on its own file alone, so that no other
/// contract renames it:
///
///     in an aggregate's file                            after the aggregate    OrderStatus
///     of several words, called as its file, or common   as it is               ProductRow, Line, Money
///     else                                              after its file         StatementLine
class data_types {
 public:
  /// Adds a type without fields for each aggregate's entities.
  data_types(type_system& to, const edge::contract_book& contracts);

  /// What is asked for from here on is that aggregate's; null: a query's.
  void look_at(const schema::aggregate_contract* aggregate) { met_in_ = aggregate; }

  named_type& entity(const schema::aggregate_contract& of) const { return *entities_.at(&of); }
  /// An object, or a union of objects.
  const named_type& output(const schema::struct_type& of);
  /// Those that clients may see, and behind them one for each entity that they refer to. `left_out`: their names.
  void add_fields(named_type& to, const schema::struct_type& of, std::initializer_list<std::string_view> left_out = {});
  /// Those that clients may give.
  std::vector<input_def> inputs(const schema::struct_type& of);

  [[nodiscard]] std::string identity_of(const schema::struct_type& of) const {
    return home_of(of.home(), of.name()).identity;
  }

 private:
  [[nodiscard]] schema::type_home home_of(const std::string& file, const std::string& name) const;
  /// The second is true if it is new, and has to be filled.
  std::pair<named_type&, bool> declare(sort is, const std::string& file, const std::string& name,
                                       const std::string& doc, std::string_view suffix = {});
  const named_type& leaf(const schema::field& of);
  const named_type& member(const schema::struct_type& of);
  const named_type& input(const schema::struct_type& of);
  void add_link(named_type& to, const schema::field& from);

  type_system& to_;
  const edge::contract_book& contracts_;
  const schema::aggregate_contract* met_in_ = nullptr;
  std::map<const schema::aggregate_contract*, named_type*> entities_;
  std::map<std::string, named_type*> made_;
};

/// Adds one of the platform's own. If a contract has taken its name, it gets "bv" before it.
field_def& add_own(named_type& to, field_def one);

}  // namespace bv::graphql
