package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"
)

type process struct{ *exec.Cmd }

func start(name string, command *exec.Cmd) *process {
	output := must(os.OpenFile(name+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	defer output.Close()
	command.Stderr = output
	if command.Stdout == nil {
		command.Stdout = output
	}
	return must(&process{command}, command.Start())
}

func (p *process) kill() {
	if p != nil {
		_ = p.Process.Kill()
		_ = p.Wait()
	}
}

// compilerTime is the CPU time of the JIT compiler's threads, and zero for other programs.
func (p *process) compilerTime() (total time.Duration) {
	if p == nil {
		return 0
	}
	for _, thread := range must(filepath.Glob(fmt.Sprintf("/proc/%d/task/*", p.Process.Pid))) {
		if name, _ := os.ReadFile(thread + "/comm"); strings.Contains(string(name), "CompilerThre") {
			var running time.Duration
			statistics, _ := os.ReadFile(thread + "/schedstat")
			_, _ = fmt.Sscan(string(statistics), &running)
			total += running
		}
	}
	return total
}

// startServer keeps the data of an earlier start with the same directory.
func startServer(name, directory string) *process {
	var (
		command *exec.Cmd
		port    string
	)
	directory = must(filepath.Abs(directory + "-data"))
	switch name {
	case "holdfast":
		port = "43210"
		command = exec.Command(os.Getenv("HOLDFAST_DIST")+"/bin/holdfast", "server", "--port", port, "--data", directory)
	case "seata":
		// On two CPUs, the default common pool limits the synced store. Seata rejects 127.0.0.1 as the address in its xids.
		port = "43220"
		command = exec.Command("java", "-Xmx1g", "--add-opens=java.base/java.lang=ALL-UNNAMED",
			"-Djava.util.concurrent.ForkJoinPool.common.parallelism=64", "-Duser.home="+directory, "-Dserver.port=43221",
			"-Dlogging.level.root=warn", "-Dseata.store.file.flush-disk-mode=sync", "-Dseata.store.file.dir="+directory,
			"-cp", os.Getenv("SEATA_SERVER_LIB")+"/*", "io.seata.server.ServerApplication", "-h", "127.0.0.2", "-p", port, "-n", "1")
	case "restate":
		port = "43230"
		command = exec.Command(os.Getenv("RESTATE_SERVER"), "--no-logo", "--base-dir", directory, "--node-name", "peer",
			"--listen-mode", "tcp", "--bind-ip", "127.0.0.1", "--advertised-host", "127.0.0.1", "--bind-port", "43232", "--log-filter", "warn")
		command.Env = append(os.Environ(), "RESTATE_DISABLE_TELEMETRY=true",
			"RESTATE_INGRESS__BIND_ADDRESS=127.0.0.1:"+port, "RESTATE_ADMIN__BIND_ADDRESS=127.0.0.1:43231")
	default:
		return nil
	}
	server := start(name+"-server", command)
	await("port of "+name, func() bool {
		connection, err := net.Dial("tcp", "127.0.0.1:"+port)
		return err == nil && connection.Close() == nil
	})
	return server
}

type application struct {
	*process
	input   io.Writer
	replies chan string // Closed when the process has ended and all its output is read.

	mutex        sync.Mutex
	lastBegun    int
	acknowledged []int
}

func (s *side) startApplication() {
	command := exec.Command("./app", s.name, "postgres://orders@"+database+s.name, strconv.Itoa(s.port))
	if s.class != "" {
		libraries := os.ExpandEnv("$HOLDFAST_DIST/lib/*:$HOLDFAST_DIST/lib/tools/*")
		if s.server == "seata" {
			libraries = os.ExpandEnv("$SEATA_CLIENT_LIB/*")
		}
		command = exec.Command("java", "-Xmx1g", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", "classes:"+libraries, s.class,
			"jdbc:postgresql://"+database+s.name+"?user=orders")
	}
	reader, writer, err := os.Pipe()
	command.Stdout = must(writer, err)
	app := &application{input: must(command.StdinPipe()), replies: make(chan string, 1)}
	app.process = start(s.name, command)
	writer.Close()
	go app.read(reader)
	s.app = app
	s.reply()
}

func (a *application) read(output io.ReadCloser) {
	defer close(a.replies)
	defer output.Close()
	for lines := bufio.NewScanner(output); lines.Scan(); {
		word, rest, _ := strings.Cut(lines.Text(), " ")
		a.mutex.Lock()
		switch word {
		case "begun":
			a.lastBegun = max(a.lastBegun, must(strconv.Atoi(rest)))
		case "acknowledged":
			a.acknowledged = append(a.acknowledged, must(strconv.Atoi(rest)))
		case "ready", "stopped":
			a.replies <- rest
		}
		a.mutex.Unlock()
	}
}

func (a *application) progress() int {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return len(a.acknowledged)
}

func (s *side) reply() string {
	select {
	case text, open := <-s.app.replies:
		if open {
			return text
		}
	case <-time.After(3 * time.Minute):
	}
	log.Fatalf("%s does not reply; see %[1]s.log", s.name)
	return ""
}

func (s *side) startLoad(callers, first int) {
	must(fmt.Fprintln(s.app.input, "start", callers, first))
}

func (s *side) stopLoad() (medianMicros float64, failures int) {
	must(fmt.Fprintln(s.app.input, "stop"))
	must(fmt.Sscan(s.reply(), &medianMicros, &failures))
	return medianMicros, failures
}
