package main

import (
	"fmt"
	"log"
	"slices"
	"time"
)

const (
	rounds  = 7
	callers = 32
)

type sample struct {
	rate, p50Millis float64
	compiling       float64 // The share of one CPU that JIT compilers have used.
	failures        int
}

func measureSpeed(sides []*side) {
	servers := map[string]*process{}
	for _, s := range sides {
		if servers[s.server] == nil {
			servers[s.server] = startServer(s.server, s.server)
		}
		s.coordinator = servers[s.server]
		s.createDatabase(10_000)
		s.startApplication()
	}
	// Java comes first, so that Holdfast's server is warm when the Go applications begin.
	for _, s := range slices.Backward(sides) {
		for loads := 1; ; loads++ {
			warm := s.load(callers, 5*time.Second)
			if warm.rate > 0 && warm.compiling < 0.04 || loads == 24 {
				log.Printf("%s after %d s of warm-up: %+v", s.name, 5*loads, warm)
				break
			}
		}
		s.load(1, time.Second)
	}
	sides[0].exec("checkpoint")
	log.Print("measuring")
	many, one := map[string][]sample{}, map[string][]sample{}
	order := slices.Clone(sides)
	for round := range rounds {
		for _, s := range order {
			many[s.name] = append(many[s.name], s.load(callers, 2*time.Second))
			one[s.name] = append(one[s.name], s.load(1, time.Second/2))
			log.Printf("round %d, %s: %.0f orders/s, %.2f ms", round+1, s.name, many[s.name][round].rate, one[s.name][round].p50Millis)
		}
		slices.Reverse(order)
	}
	fmt.Println("| Contender | Orders/s | Ratio to the baseline | p50 of one caller (ms) | Compilers (% of a CPU) | Failures |")
	fmt.Println("|---|---|---|---|---|---|")
	for _, s := range sides {
		var rates, ratios, latencies, compiling []float64
		failures := 0
		for round, measured := range many[s.name] {
			rates, compiling = append(rates, measured.rate), append(compiling, 100*measured.compiling)
			latencies = append(latencies, one[s.name][round].p50Millis)
			failures += measured.failures + one[s.name][round].failures
			if baseline := many[s.baseline]; baseline != nil {
				ratios = append(ratios, measured.rate/baseline[round].rate)
			}
		}
		fmt.Printf("| %s | %s | %s | %s | %s | %d |\n", s.name,
			spread(rates, 0), spread(ratios, 2), spread(latencies, 1), spread(compiling, 0), failures)
	}
}

// load counts the orders that both tables show as used when the last caller has returned.
func (s *side) load(callers int, duration time.Duration) sample {
	used := func() int {
		return s.query[struct{ Used int }]("select least((select sum(used) from stock), (select sum(used) from money))").Used
	}
	compilerTime := func() time.Duration { return s.app.compilerTime() + s.coordinator.compilerTime() }
	before, compiled, begin := used(), compilerTime(), time.Now()
	s.startLoad(callers, 0)
	time.Sleep(duration)
	micros, failures := s.stopLoad()
	seconds := time.Since(begin).Seconds()
	return sample{float64(used()-before) / seconds, micros / 1000, (compilerTime() - compiled).Seconds() / seconds, failures}
}

// spread formats the median and the range.
func spread(values []float64, decimals int) string {
	if len(values) == 0 {
		return ""
	}
	slices.Sort(values)
	return fmt.Sprintf("%.*f (%.*f to %.*f)", decimals, values[len(values)/2], decimals, values[0], decimals, values[len(values)-1])
}
