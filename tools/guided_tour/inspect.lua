local id, status = arg[1], arg[2]
await(order(id), function(o) return o.status == status end, 600)
show_saga("checkout-" .. id)
sim.fault("crash", {node = "n1", down = "2s"})
sim.run(5)
print("after a crash: " .. order(id).state.status)
print("verdict: " .. sim.finish().verdict)
