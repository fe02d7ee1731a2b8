package holdfasttest

import (
	"os/exec"
	"syscall"
)

// endWithParent stops the server even if the test binary panics or times out.
func endWithParent(command *exec.Cmd) {
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}
