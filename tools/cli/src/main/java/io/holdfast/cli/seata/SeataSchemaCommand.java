package io.holdfast.cli.seata;

import io.holdfast.cli.client.BaseCommand;
import io.holdfast.cli.seata.Finding.Status;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code holdfast seata schema}. Read-only. */
@Command(name = "schema", description = {
        "Finds the tables whose writes Seata's client fails to roll back, with any coordinator.",
        "This is advice: a switch does not depend on it. Changes nothing, but can scan each table once."}, exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
                "0:no known defect", "1:a table has a defect", "2:invalid usage",
                "3:unknown: a table or database could not be examined"})
final class SeataSchemaCommand extends BaseCommand {

    @Mixin
    private BusinessDatabases databases = new BusinessDatabases();

    @Override
    public Integer call() {
        try {
            databases.validate();
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        List<Finding> findings = databases.checkSchemas();
        findings.forEach(finding -> out().println(finding.line()));
        Status worst = Finding.worst(findings);
        out().println(switch (worst) {
            case OK, NOTE -> "No table has a known defect. For those of statements, see docs/reference/seata.md.";
            case DEFECT, BLOCKED -> "These defects affect only the tables that branches write, and are the same on"
                    + " Seata's server. See docs/reference/seata.md.";
            case ERROR -> "Unknown: the check is incomplete.";
        });
        return worst.exitCode();
    }
}
