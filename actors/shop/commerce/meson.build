# The shop.
aggregates = [
  'cart',
  'inventory',
  'invoice_book',
  'order',
  'order_notes',
  'payment',
  'product',
  'promotion',
  'sale',
  'sale_ticker',
  'shop',
]
subdir('contracts')

sources = files(
  'domain.cpp',
  'rules/address.cpp', 'rules/cart_checkout.cpp', 'rules/lines.cpp', 'rules/order_refunds.cpp',
  'rules/sample_data.cpp', 'rules/shop_rules.cpp',
  'rules/payments/payment_methods.cpp', 'rules/payments/payment_waits.cpp', 'sagas/waiting_payments.cpp',
  'rules/orders/open_items.cpp', 'rules/orders/decisions.cpp', 'rules/orders/evolve.cpp', 'rules/orders/parcels.cpp',
  'rules/orders/refund_parts.cpp', 'rules/orders/returns.cpp',
  'rules/orders/refund_reports.cpp', 'sagas/pay_out.cpp',
  'rules/refunds/chargebacks.cpp', 'rules/refunds/refunds.cpp', 'rules/refunds/reports.cpp', 'rules/refunds/requests.cpp',
  'rules/pricing/bills.cpp', 'rules/pricing/discounts.cpp', 'rules/pricing/goods.cpp', 'rules/pricing/shares.cpp',
  'rules/pricing/taxes.cpp',
  'sagas/checkout.cpp', 'sagas/exchange.cpp', 'sagas/invoices.cpp', 'sagas/reactions.cpp', 'sagas/reversal.cpp',
  'views/invoice_sheet.cpp', 'views/invoices.cpp', 'views/offers.cpp', 'views/order_lists.cpp',
  'views/orders_by_customer.cpp', 'views/payments_by_customer.cpp', 'views/product_search.cpp', 'views/sales.cpp',
  'views/stock_view.cpp', 'views/sale_index.cpp', 'views/search_terms.cpp',
)
sources += files('rules/pricing/kept_goods.cpp', 'rules/pricing/regions.cpp', 'views/book_export.cpp', 'views/tax_settings.cpp')
sources += custom_target('iso-regions', output: 'iso_regions.cpp',
  input: ['rules/pricing/embed_regions.py', dependency('iso-codes').get_variable('prefix') / 'share/iso-codes/json/iso_3166-2.json'],
  command: [find_program('python3'), '@INPUT@', '@OUTPUT@'])
sim_sources = files(
  'sim/books_agree.cpp', 'sim/cart_model.cpp', 'sim/commerce_fold.cpp', 'sim/contradictions.cpp',
  'sim/facts_known.cpp', 'sim/limits_hold.cpp', 'sim/mutants.cpp', 'sim/never_oversold.cpp', 'sim/order_money.cpp',
  'sim/playbook.cpp', 'sim/shelf.cpp', 'sim/shop_book.cpp', 'sim/unknown_goods.cpp', 'sim/workload.cpp',
  'sim/record/operators.cpp', 'sim/record/outage.cpp', 'sim/record/people.cpp', 'sim/record/processor.cpp',
  'sim/record/record_order.cpp', 'sim/record/session_shelves.cpp', 'sim/record/stock.cpp', 'sim/record/story.cpp',
)
scenarios = files('scenarios/cancel_while_paying.toml', 'scenarios/cart_expiry.toml', 'scenarios/carts_end.toml',
  'scenarios/cluster_answer_outlives_asker.toml',
  'scenarios/cluster_bad_moments.toml', 'scenarios/cluster_bit_rot.toml', 'scenarios/cluster_carts_end.toml',
  'scenarios/cluster_deposed_leader.toml', 'scenarios/cluster_disk_faults.toml', 'scenarios/cluster_echoes.toml', 'scenarios/cluster_happy_path.toml',
  'scenarios/cluster_late_copies.toml', 'scenarios/cluster_leader_dies_asleep.toml', 'scenarios/cluster_new_goods.toml', 'scenarios/cluster_partitions.toml',
  'scenarios/cluster_quiet_hours.toml', 'scenarios/cluster_sleeping_leader.toml', 'scenarios/cluster_slow_network.toml',
  'scenarios/cluster_storm.toml', 'scenarios/crash_at_every_write.toml', 'scenarios/crowded_cart.toml', 'scenarios/disk_full.toml',
  'scenarios/duplicate_submissions.toml', 'scenarios/flash_sale.toml', 'scenarios/fresh_products.toml', 'scenarios/happy_path.toml',
  'scenarios/impatient_crowd.toml', 'scenarios/late_sale.toml', 'scenarios/leader_crashes.toml', 'scenarios/members_change.toml',
  'scenarios/memory_budget.toml',
  'scenarios/members_storm.toml', 'scenarios/order_timeout.toml', 'scenarios/payment_declined.toml', 'scenarios/payment_hangs.toml',
  'scenarios/refund_by_hand.toml', 'scenarios/reservation_expiry.toml', 'scenarios/returns.toml', 'scenarios/rolling_restart.toml',
  'scenarios/rush_hour.toml', 'scenarios/sku_made_again.toml', 'scenarios/slow_disk.toml',
  'scenarios/stock_gone_between_reserve_and_pay.toml', 'scenarios/strangers.toml', 'scenarios/swarm.toml', 'scenarios/unwritten_rows.toml',
  'scenarios/coupon_rush.toml', 'scenarios/sale_with_quota.toml', 'scenarios/week_of_trade.toml',
  'scenarios/outages_up_to_a_week.toml', 'scenarios/waiting_payments.toml',
  'scenarios/long_node_outage.toml', 'scenarios/long_processor_outage.toml', 'scenarios/payment_responses_lost.toml',
  'scenarios/cluster_isolated_checkout.toml', 'scenarios/crash_before_fsync.toml', 'scenarios/lost_log_tail.toml',
  'scenarios/cancel_under_overload.toml', 'scenarios/cluster_long_tail.toml', 'scenarios/stalled_checkout.toml',
  'scenarios/region_loses_cancellation.toml',
  'scenarios/region_follows.toml', 'scenarios/region_promote_crashes.toml', 'scenarios/region_switches.toml',
  'scenarios/traced_failover.toml', 'scenarios/cancel_during_capture.toml', 'scenarios/checkout_reuses_offsets.toml',
  'scenarios/cluster_stop_with_reads.toml', 'scenarios/copies_of_a_rejection.toml',
  'scenarios/crash_under_overload.toml', 'scenarios/repeats_after_restart.toml')
tests = files('tests/address_test.cpp', 'tests/lines_test.cpp', 'tests/order_documents_test.cpp', 'tests/order_properties_test.cpp', 'tests/orders_by_customer_test.cpp',
  'tests/payments_by_customer_test.cpp', 'tests/product_search_test.cpp', 'tests/sample_data_test.cpp', 'tests/shop_rules_test.cpp',
  'tests/refunds_test.cpp',
  'tests/stock_properties_test.cpp', 'tests/stock_view_test.cpp')
saga_tests = files('tests/sagas/checkout_test.cpp', 'tests/sagas/commerce_domain_test.cpp', 'tests/sagas/reversal_test.cpp',
  'tests/sagas/outages_test.cpp', 'tests/sagas/waiting_payments_test.cpp',
  'tests/sagas/shop_world.cpp', 'tests/trade/after_the_order_test.cpp', 'tests/trade/conditions_test.cpp', 'tests/trade/desk_test.cpp', 'tests/trade/money_properties_test.cpp',
  'tests/trade/prices_test.cpp')
saga_tests += files('tests/trade/books_test.cpp', 'tests/trade/partial_returns_test.cpp', 'tests/trade/return_properties_test.cpp',
  'tests/trade/tax_rules_test.cpp')
sim_tests = files('tests/sim/books_agree_test.cpp', 'tests/sim/limits_hold_test.cpp',
  'tests/sim/cart_model_test.cpp', 'tests/sim/commerce_fold_test.cpp', 'tests/sim/facts_known_test.cpp',
  'tests/sim/money_conserved_test.cpp', 'tests/sim/never_oversold_test.cpp', 'tests/sim/operators_test.cpp', 'tests/sim/outage_test.cpp',
  'tests/sim/people_test.cpp', 'tests/sim/processor_test.cpp', 'tests/sim/record_test.cpp', 'tests/sim/stock_test.cpp',
  'tests/sim/session_shelves_test.cpp', 'tests/sim/story_test.cpp', 'tests/sim/unknown_goods_test.cpp', 'tests/sim/workload_test.cpp')
