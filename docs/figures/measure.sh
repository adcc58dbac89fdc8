#!/usr/bin/env bash
# measure.sh NAME... measures docs/figures/NAME.csv again, and then writes the pages' tables from the CSV files.
# The runs' other files stay in figures/NAME. Further flags of compare go in MORE, such as MORE="--repeat 3".
set -euo pipefail
cd "$(dirname "$0")/../.."

# compare FILE ARGUMENT... runs a comparison, and keeps FILE-conditions.csv and its settings.
compare() {
	# shellcheck disable=SC2086 # MORE is a list of words
	go run ./harness/gossiprpc compare "${@:2}" ${MORE:-} --figures "$out"
	cp "$out/$1-conditions.csv" "$csv"
	cp "$out/${1%-real}-how.txt" "docs/figures/$name-how.txt"
}

for name in "$@"; do
	out=figures/$name csv=docs/figures/$name.csv
	case $name in
	# Virtual time gives the same numbers on each machine. These four take about two minutes together.
	detectors)
		compare compare-32 random rr brr scrr swim swim+2002 library --nodes 32 --conditions crash,loss,slow \
			--calm 1m --repeat 5
		cp "$out/compare-32.png" docs/figures/detectors.png
		;;
	rules)
		compare compare-32 rr+emission brr+emission random+phi rr+emission+phi brr+emission+phi:1 --nodes 32 \
			--conditions crash --agree off --calm 1m --repeat 5
		;;
	gossip)
		go run ./harness/gossiprpc measure docs/figures/gossip.txt --vary protocol=random,rr,brr,scrr --vary lost=0,1 \
			--vary cut=node2,node2..node5 --repeat 20 --figures "$out"
		cp "$out/measure-gossip.csv" "$csv"
		;;
	hard)
		compare compare-8 random brr swim library --nodes 8 --agree off --calm 1m --repeat 10
		;;

	# These have only a picture.
	study)
		go run ./harness/gossiprpc measure all --vary nodes=8,16,32 --vary protocol=random,rr,brr,scrr --figures "$out"
		cp "$out/measure-all.png" docs/figures
		;;
	calm) # the script and the flags are those in EXPERIMENTS.md
		mkdir -p "$out"
		sed -n "/^cat > $name.txt/,/^END/p" docs/EXPERIMENTS.md | sed '1d;$d' >"$out/$name.txt"
		read -ra flags < <(sed -n "s/^gossiprpc measure $name.txt //p" docs/EXPERIMENTS.md)
		go run ./harness/gossiprpc measure "$out/$name.txt" "${flags[@]}" --figures "$out"
		cp "$out/measure-$name.png" docs/figures
		;;
	pauses | phi) # the flags are those in EXPERIMENTS.md
		read -ra flags < <(sed -n "s|^gossiprpc measure docs/figures/$name.txt ||p" docs/EXPERIMENTS.md)
		go run ./harness/gossiprpc measure "docs/figures/$name.txt" "${flags[@]}" --figures "$out"
		cp "$out/measure-$name.png" docs/figures
		;;

	# Real time needs a quiet machine. Containers need the image of `go tool mage image`.
	containers)
		compare compare-8-real brr --backend docker --conditions crash,power,loss --agree off --repeat 3
		;;
	systems)
		compare compare-8-real library:speed=2 library library:speed=0.25 \
			memberlist:speed=2 memberlist memberlist:speed=0.25 \
			redis:node-timeout=2s redis:node-timeout=5s redis erlang:net-ticktime=4s erlang:net-ticktime=15s erlang \
			--backend docker --conditions power,hang --calm 15s --repeat 5 --together 6
		cp "$out/compare-8-real-patience.png" docs/figures/patience.png
		;;
	library)
		compare compare-8-real library memberlist --backend docker --conditions lossy --repeat 5 --together 5
		;;
	rack)
		compare compare-48-real library memberlist --nodes 48 --backend docker --conditions rack --calm 5s \
			--repeat 3 --together 1
		;;
	scale)
		RUNS=$out go tool mage scale brr 8,500
		cp "$out/scale-brr.csv" "$csv"
		;;
	*)
		echo "measure.sh: unknown name $name, want study, calm, pauses, phi, or that of a CSV file in docs/figures" >&2
		exit 2
		;;
	esac
done
go test ./docs/figures -rewrite
