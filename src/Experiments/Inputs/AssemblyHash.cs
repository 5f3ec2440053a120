using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace Starling.Experiments.Inputs;

/// <summary>
/// Hashes the types, code, constants and resources of an assembly. It leaves out what a rebuild changes without an edit: the module version
/// ID, debug information, the assembly's own attributes, which have the commit, and the versions of referenced assemblies.
/// </summary>
/// <remarks>Rows are identified by their tokens, which the compiler assigns deterministically. Offsets into heaps are not stable.</remarks>
internal sealed partial class AssemblyHash(PEReader image, BinaryWriter output)
{
    private readonly MetadataReader _metadata = image.GetMetadataReader();

    /// <summary>Returns the SHA-256 in lower-case hexadecimal, or null if the file is unreadable or is another build.</summary>
    /// <param name="build">The module version ID of the loaded assembly.</param>
    public static string? Compute(string path, Guid build)
    {
        if (!File.Exists(path))
            return null;
        try
        {
            using var image = new PEReader(new MemoryStream(SharedFile.ReadAllBytes(path)));
            var metadata = image.GetMetadataReader();
            if (metadata.GetGuid(metadata.GetModuleDefinition().Mvid) != build)
                return null;
            using var content = new MemoryStream();
            using var output = new BinaryWriter(content);
            new AssemblyHash(image, output).WriteAll();
            return Convert.ToHexStringLower(SHA256.HashData(content.ToArray()));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or BadImageFormatException or InvalidOperationException)
        {
            return null;
        }
    }

    private void WriteAll()
    {
        foreach (var type in _metadata.TypeDefinitions)
            WriteType(_metadata.GetTypeDefinition(type));
        WriteReferences();
        WriteConstants();
    }

    private void WriteType(TypeDefinition type)
    {
        var layout = type.GetLayout();
        Write([type.Namespace, type.Name, type.BaseType, type.GetDeclaringType()], (int)type.Attributes, layout.Size, layout.PackingSize);
        WriteGenerics(type.GetGenericParameters());
        foreach (var contract in type.GetInterfaceImplementations().Select(_metadata.GetInterfaceImplementation))
            Write([contract.Interface]);
        foreach (var method in type.GetMethodImplementations().Select(_metadata.GetMethodImplementation))
            Write([method.MethodDeclaration, method.MethodBody]);
        foreach (var property in type.GetProperties().Select(_metadata.GetPropertyDefinition))
            Write([property.Name, property.Signature]);
        foreach (var field in type.GetFields().Select(_metadata.GetFieldDefinition))
            WriteField(field);
        foreach (var method in type.GetMethods().Select(_metadata.GetMethodDefinition))
            WriteMethod(method);
    }

    private void WriteGenerics(GenericParameterHandleCollection parameters)
    {
        foreach (var parameter in parameters.Select(_metadata.GetGenericParameter))
        {
            var constraints = parameter.GetConstraints().Select(_metadata.GetGenericParameterConstraint);
            Write([parameter.Name, .. constraints.Select(constraint => (Handle)constraint.Type)], (int)parameter.Attributes);
        }
    }

    private void WriteField(FieldDefinition field)
    {
        Write([field.Name, field.Signature, field.GetMarshallingDescriptor()], (int)field.Attributes, field.GetOffset());

        // The elements of an array literal are stored outside of the metadata.
        if (field.GetRelativeVirtualAddress() is > 0 and var address)
            WriteSection(address, MeasureField(field));
    }

    private int MeasureField(FieldDefinition field)
    {
        var signature = _metadata.GetBlobReader(field.Signature);
        signature.ReadSignatureHeader();
        return signature.ReadSignatureTypeCode() switch
        {
            SignatureTypeCode.Byte => sizeof(byte),
            SignatureTypeCode.Int16 => sizeof(short),
            SignatureTypeCode.Int32 => sizeof(int),
            SignatureTypeCode.Int64 => sizeof(long),
            SignatureTypeCode.TypeHandle when signature.ReadTypeHandle() is { Kind: HandleKind.TypeDefinition } type =>
                _metadata.GetTypeDefinition((TypeDefinitionHandle)type).GetLayout().Size,
            _ => throw new BadImageFormatException("The size of a field's data is unknown."),
        };
    }

    private void WriteMethod(MethodDefinition method)
    {
        var import = method.GetImport();
        Write([method.Name, method.Signature], (int)method.Attributes, (int)method.ImplAttributes);
        if (!import.Module.IsNil)
            Write([import.Name, _metadata.GetModuleReference(import.Module).Name], (int)import.Attributes);
        WriteGenerics(method.GetGenericParameters());
        foreach (var parameter in method.GetParameters().Select(_metadata.GetParameter))
            Write([parameter.Name, parameter.GetMarshallingDescriptor()], (int)parameter.Attributes);
        if (method.RelativeVirtualAddress is > 0 and var address)
            WriteSection(address, image.GetMethodBody(address).Size);
    }

    private void WriteReferences()
    {
        foreach (var assembly in _metadata.AssemblyReferences.Select(_metadata.GetAssemblyReference))
            Write([assembly.Name]);
        foreach (var type in _metadata.TypeReferences.Select(_metadata.GetTypeReference))
            Write([type.ResolutionScope, type.Namespace, type.Name]);
        foreach (var type in _metadata.ExportedTypes.Select(_metadata.GetExportedType))
            Write([type.Implementation, type.Namespace, type.Name]);
        foreach (var member in _metadata.MemberReferences.Select(_metadata.GetMemberReference))
            Write([member.Parent, member.Name, member.Signature]);
        foreach (var type in ListRows(TableIndex.TypeSpec).Select(MetadataTokens.TypeSpecificationHandle))
            Write([_metadata.GetTypeSpecification(type).Signature]);
        foreach (var method in ListRows(TableIndex.MethodSpec).Select(MetadataTokens.MethodSpecificationHandle))
            Write([_metadata.GetMethodSpecification(method).Method, _metadata.GetMethodSpecification(method).Signature]);
        foreach (var locals in ListRows(TableIndex.StandAloneSig).Select(MetadataTokens.StandaloneSignatureHandle))
            Write([_metadata.GetStandaloneSignature(locals).Signature]);
    }

    private void WriteConstants()
    {
        foreach (var constant in ListRows(TableIndex.Constant).Select(MetadataTokens.ConstantHandle).Select(_metadata.GetConstant))
            Write([constant.Parent, constant.Value], (int)constant.TypeCode);
        foreach (var attribute in _metadata.CustomAttributes.Select(_metadata.GetCustomAttribute))
        {
            if (attribute.Parent.Kind != HandleKind.AssemblyDefinition)
                Write([attribute.Parent, attribute.Constructor, attribute.Value]);
        }

        var strings = _metadata.GetHeapMetadataOffset(HeapIndex.UserString);
        WriteBytes(image.GetMetadata().GetContent(strings, _metadata.GetHeapSize(HeapIndex.UserString)).AsSpan());
        foreach (var resource in _metadata.ManifestResources.Select(_metadata.GetManifestResource))
            Write([resource.Name], (int)resource.Offset);
        if (image.PEHeaders.CorHeader!.ResourcesDirectory is { Size: > 0 } resources)
            WriteSection(resources.RelativeVirtualAddress, resources.Size);
    }

    private IEnumerable<int> ListRows(TableIndex table) => Enumerable.Range(1, _metadata.GetTableRowCount(table));

    private void Write(ReadOnlySpan<Handle> handles, params ReadOnlySpan<int> numbers)
    {
        output.Write(handles.Length);
        foreach (var handle in handles)
        {
            if (handle.Kind == HandleKind.String)
                output.Write(PathChecksum().Replace(_metadata.GetString((StringHandle)handle), ""));
            else if (handle.Kind == HandleKind.Blob)
                WriteBytes(_metadata.GetBlobBytes((BlobHandle)handle));
            else
                output.Write(MetadataTokens.GetToken(handle));
        }

        foreach (var number in numbers)
            output.Write(number);
    }

    private void WriteSection(int address, int length) => WriteBytes(image.GetSectionData(address).GetContent(0, length).AsSpan());

    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        output.Write(bytes.Length);
        output.Write(bytes);
    }

    // The name of a file-local type contains a checksum of its file's path.
    [GeneratedRegex(">F[0-9A-F]{64}__")]
    private static partial Regex PathChecksum();
}
