#include "runtime/shards/committed_reads.hpp"

#include <memory>
#include <optional>
#include <utility>

#include "runtime/entities/deletion.hpp"
#include "runtime/entities/entity.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

/// One of the two.
struct looked {
  entity_view seen;
  std::optional<recovered_entity> behind;
};

result<looked> look(storage::store& store, storage::shard_id shard, const committed_reads::question& at,
                    const limits& bounds, bool remote) {
  BV_ASSIGN(auto found, recover_entity(store, shard, at.who, *at.type, bounds));
  if (remote && remote_type::behind(*found.state)) return looked{{}, std::move(found)};
  return looked{view_of_state(*at.type, found.version, at.type->encode(*found.state), found.deleted), {}};
}

}  // namespace

void committed_reads::read(question what) {
  waiting_.push_back(std::move(what));
  go_on();
}

void committed_reads::go_on() {
  while (under_way_ < under_way_max && !waiting_.empty()) {
    const auto next = std::make_shared<const question>(std::move(waiting_.front()));
    waiting_.pop_front();
    if (next->deadline <= around_.time.now()) {
      next->then(failure(error_kind::timeout, "deadline_passed", "the disk read did not finish before the deadline"));
      continue;
    }
    ++under_way_;
    const bool remote = around_.remote && around_.remote->of(next->who);
    around_.host.in_background(
        [this, next, remote, &store = around_.store, &bounds = around_.bounds, &host = around_.host, shard = shard_] {
          host.post([this, next, found = std::make_shared<result<looked>>(look(store, shard, *next, bounds, remote))] {
            --under_way_;
            auto& got = *found;
            if (!got)
              next->then(failure(got.error()));
            else if (got->behind)
              evolve(next, *got->behind);
            else
              next->then(std::move(got->seen));
            go_on();
          });
        });
  }
}

void committed_reads::evolve(std::shared_ptr<const question> asked, recovered_entity& found) {
  ++evolving_;
  around_.remote->of(asked->who)
      ->ask(remote_type::to_evolve(asked->who, found.version, *found.state),
            [this, door = around_.host.door(), asked, version = found.version,
             deleted = found.deleted](result<remote_outcome> said) {
              door->post([this, asked, version, deleted, said = std::move(said)]() mutable {
                --evolving_;
                around_.remote->heard(asked->who, said, around_.time.now());
                if (!said) return asked->then(failure(said.error()));
                asked->then(view_of_state(*asked->type, version, std::move(said->state), deleted));
              });
            });
}

}  // namespace bv::runtime
