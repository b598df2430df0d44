# Gives the nodes the disks and the network of a cloud. Both can be switched while the nodes run. Sourced after cluster.sh; needs gcc.
sync_us=2000 round_trip_us=1000

# prepare_disks: nodes that start with LD_PRELOAD=$slow_sync follow slow_disks.
prepare_disks() {
  slow_sync=$bench_dir/slow-sync.so
  export SYNC_DELAY_FILE=$bench_dir/sync-delay
  gcc -O2 -shared -fPIC -o "$slow_sync" "$bench_root/bench/slow-sync.c"
  slow_disks no
}

# slow_disks yes|no
slow_disks() { printf '%-16s' "$([[ $1 == no ]] || echo $sync_us)" 1<>"$SYNC_DELAY_FILE"; }

# prepare_links PORT-PORT...: connections to these ports follow slow_links. Must run in a network namespace of its own.
prepare_links() {
  local ports end
  gcc -O2 -o "$bench_dir/slow-link" "$bench_root/bench/slow-link.c"
  ip link set lo up
  ip tuntap add slow mode tun vnet_hdr
  ip address add 192.0.2.1/32 dev slow # without any address but loopback, librdkafka resolves none
  ip link set slow mtu 65535 up
  sysctl -q net.ipv4.conf.slow.{route_localnet,accept_local}=1 net.ipv4.conf.{all,slow}.rp_filter=0
  # The rule for local addresses must come after those for the ports.
  ip rule add pref 20 lookup local
  ip rule del pref 0
  for ports in "$@"; do
    for end in sport dport; do ip rule add pref 10 iif lo ipproto tcp $end "$ports" lookup 100; done
  done
  ip route add throw default table 100
  "$bench_dir/slow-link" slow $((round_trip_us / 2)) &
  link_pid=$!
  disown
}

# slow_links yes|no
slow_links() {
  if [[ $1 == yes ]]; then ip route replace default dev slow table 100; else ip route replace throw default table 100; fi
}
